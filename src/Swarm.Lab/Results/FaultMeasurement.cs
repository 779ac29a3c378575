namespace Swarm.Lab.Results;

/// <summary>Measures how long a swarm took to detect each fault of a run, and to recover from it.</summary>
/// <param name="attempts">The attempts at all sites.</param>
internal sealed class FaultMeasurement(RunPlan plan, RunRecord run, JobAttempt[] attempts)
{
    // A change that follows the end of a fault so soon dates the recovery well enough.
    private const double PromptSeconds = 1;

    // An attempt that is open this long after a fault has survived it, whatever ends it later.
    private const double SurvivalSeconds = 60;

    private readonly JobEvent[] _events = [.. run.Events, .. run.Hosted];
    private readonly ILookup<(string, string), JobEvent> _jobs = run.Events.Concat(run.Hosted).ToLookup(JobOf);
    private readonly ILookup<(string, string), JobAttempt> _attempts = attempts.ToLookup(one => JobOf(one.Assignment));

    internal FaultRecord Measure(FaultRecord fault, PlannedFault planned)
    {
        // An earlier fault may have removed some already.
        HashSet<string> lost =
        [
            .. planned.Unreachable.Select(plan.NameOf).Where(agent => run.Membership
                .LastOrDefault(one => one.Agent == agent && one.Seconds < fault.BeginSeconds)?.IsMember != false),
        ];

        // Linked sites go on without the first one's broker, so the next change of a job says nothing there.
        Resumption?[]? resumed = run.LacksSite ? null
            : fault.Kind == FaultKind.KillBroker && plan.Setup.State == StateScope.Shared ? AfterBroker(fault)
            : planned.Unreachable.Count > 0 ? AfterAgents(fault, lost) : null;
        Resumption? last = resumed is null ? null : Last(resumed);
        return fault with
        {
            InterruptedJobs = resumed?.Length,
            DetectionSeconds = Latest(lost.Select(agent => RemovedAt(fault, agent))) - fault.BeginSeconds,
            RecoverySeconds = last is { IsBound: false } ? last.Seconds - fault.BeginSeconds : null,
            RecoveryAtMostSeconds = last is { IsBound: true } ? last.Seconds - fault.BeginSeconds : null,
        };
    }

    // Null if there are no times, or if one of them never came.
    private static double? Latest(IEnumerable<double?> times) =>
        times.ToArray() is var all && all.Contains(null) ? null : all.Max();

    private static Resumption? Last(Resumption?[] all) =>
        all.Contains(null) ? null : all.MaxBy(one => (one!.Seconds, !one.IsBound));

    private static (string, string) JobOf(JobEvent change) => (change.Campaign, change.Job);

    // A restarted agent replaces its old member, which is no detection. After other faults, a removal may be under way.
    private double? RemovedAt(FaultRecord fault, string agent) => run.Membership.FirstOrDefault(
        one => one.Agent == agent && !one.IsMember && one.Seconds >= fault.BeginSeconds
            && !(one.Seconds > fault.EndSeconds + (fault.Kind is FaultKind.Kill or FaultKind.Crash ? 0 : 1)))?.Seconds;

    private Resumption?[] AfterBroker(FaultRecord fault)
    {
        Resumption? next = FirstAfter(fault.EndSeconds ?? double.PositiveInfinity, _events);
        return
        [
            .. attempts.Where(one => one.Ready <= fault.BeginSeconds && one.Ended > fault.BeginSeconds)
                .Select(_ => next),
        ];
    }

    // When each interrupted job went on. That includes a job that is assigned to a lost agent after the fault began,
    // and excludes one whose result was already on its way.
    private Resumption?[] AfterAgents(FaultRecord fault, HashSet<string> lost)
    {
        double end = fault.EndSeconds ?? double.PositiveInfinity;
        Dictionary<string, Resumption?> working = _events
            .Where(one => lost.Contains(one.Agent) && (one.IsHeld || one.State == ActivityState.Completed))
            .GroupBy(one => one.Agent).ToDictionary(agent => agent.Key, agent => FirstAfter(end, agent));
        return
        [
            .. attempts.Where(one => lost.Contains(one.Assignment.Agent) && one.Assigned < end
                    && one.Ended > fault.BeginSeconds && !(one.IsCompleted && one.Ended <= end))
                .GroupBy(one => JobOf(one.Assignment), (_, ofJob) => Last([.. ofJob.Select(ResumptionOf)])),
        ];

        // An attempt that outlasts a pause goes on at once, and after a partition when its agent is seen to work.
        Resumption? ResumptionOf(JobAttempt attempt)
        {
            if (fault.Kind != FaultKind.Kill && working.GetValueOrDefault(attempt.Assignment.Agent) is { } seen
                && seen.Seconds <= attempt.Ended)
            {
                return fault.Kind == FaultKind.Pause ? new Resumption(end) : seen;
            }

            return fault.Kind != FaultKind.Kill && attempt.Ended > end + SurvivalSeconds
                ? (fault.Kind == FaultKind.Pause ? new Resumption(end)
                    : new Resumption(end + SurvivalSeconds, IsBound: true))
                : RestartOf(attempt) is { } restart ? new Resumption(restart) : null;
        }
    }

    // The next start of an attempt's job, or its end. A start is known from its report and from the run time in the
    // result. A fault can delay either, so the earlier counts.
    private double? RestartOf(JobAttempt lost) => _jobs[JobOf(lost.Assignment)]
        .Where(next => next.Seconds >= lost.Ended && (next.State == ActivityState.Running || next.State.IsFinal()))
        .Select(next => (double?)next.Seconds)
        .Concat(_attempts[JobOf(lost.Assignment)].Where(next => next.Assigned >= lost.Ended).Select(next => next.Began))
        .Min();

    // The first change after a fault. Unless a result was waiting, there may just have been nothing to record earlier.
    private Resumption? FirstAfter(double end, IEnumerable<JobEvent> changes)
    {
        JobEvent[] later = [.. changes.Where(one => one.Seconds > end).OrderBy(one => one.Seconds)];
        if (later is not [var first, ..])
        {
            return null;
        }

        // An agent's later results may be of jobs that queued there.
        bool wasWaiting = later.Where(one => one.RunSeconds > 0).DistinctBy(one => one.Agent).Any(result =>
            _jobs[JobOf(result)].LastOrDefault(one => one.IsHeld && one.Seconds < result.Seconds) is
            { State: not ActivityState.StagingIn } start && start.Seconds + result.RunSeconds <= end);
        return new Resumption(first.Seconds, IsBound: !wasWaiting && first.Seconds - end > PromptSeconds);
    }

    /// <summary>When a job went on.</summary>
    /// <param name="IsBound">Whether it may have been much earlier.</param>
    private sealed record Resumption(double Seconds, bool IsBound = false);
}
