using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Statistics;

/// <summary>
/// An activity on the critical path. Its times cover the span from the end of the previous step, or from the
/// submission, to its own end.
/// </summary>
/// <param name="Activity">Its index.</param>
/// <param name="Agent">The agent of its latest attempt.</param>
/// <param name="RetryMicros">The time in which earlier attempts used an agent.</param>
/// <param name="RunMicros">The time for running, storing outputs and reporting them.</param>
public sealed record PathStep(
    int Activity, string Name, string Agent, long WaitMicros, long RetryMicros, long StagingMicros, long RunMicros)
{
    public long TotalMicros => WaitMicros + RetryMicros + StagingMicros + RunMicros;

    internal static List<PathStep> Of(CampaignTrace trace)
    {
        List<PathStep> steps = [];
        long from = trace.SubmittedMicros;
        foreach (TracedActivity activity in Traces.CriticalPath.Of(trace))
        {
            TracedAttempt latest = activity.Latest!;
            long to = Math.Max(from, latest.IsOpen ? trace.UntilMicros : latest.EndedMicros);
            long Within(long start, long end) =>
                start == 0 ? 0 : Math.Max(0, Math.Min(end, to) - Math.Max(start, from));

            long run = Within(latest.RunningMicros, to);
            long staging = Within(latest.StartedMicros, to) - run;
            long retries = activity.Attempts.SkipLast(1).Sum(one => Within(one.StartedMicros, one.EndedMicros));
            steps.Add(new PathStep(
                activity.Index, activity.Name, latest.Agent, to - from - retries - staging - run, retries, staging,
                run));
            from = to;
        }

        return steps;
    }
}
