using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Findings;

/// <summary>Finds runs that take far longer than others of their kind, given the size of their input.</summary>
internal static class StragglerRule
{
    internal const string Id = "straggler";

    private const long MinExcessMicros = 10_000_000;
    private const int MaxFindings = 5;

    internal static bool IsStraggler(RunSample run) => run.ExcessMicros > MinExcessMicros && run.IsOutlier;

    /// <summary>Whether any attempt has been running for long enough to be one.</summary>
    internal static bool MayHaveRunning(CampaignTrace trace) => trace.Activities.Any(one =>
        one.Latest is { State: ActivityState.Running } open && open.RunMicros(trace.NowMicros) > MinExcessMicros);

    /// <summary>The stragglers that are still running, each with a sentence.</summary>
    internal static IEnumerable<(TracedActivity Activity, string Evidence)> Running(
        CampaignTrace trace, AnalysisContext context) =>
        RunSamples.Of(new AnalysisScope(trace, context)).Where(run => run.Attempt.IsOpen && IsStraggler(run))
            .Select(run => (run.Activity, EvidenceOf(run)));

    /// <param name="explained">The activities that a slow agent accounts for.</param>
    internal static IEnumerable<Finding> Find(AnalysisScope scope, List<RunSample> runs, HashSet<int> explained)
    {
        RunSample[][] kinds =
        [
            .. runs.Where(run => IsStraggler(run) && !explained.Contains(run.Activity.Index))
                .OrderByDescending(run => run.Attempt.IsOpen).ThenByDescending(run => run.ExcessMicros)
                .GroupBy(run => run.Activity.Definition.Kind).Take(MaxFindings).Select(kind => kind.ToArray()),
        ];
        HashSet<int> critical =
            kinds.Length == 0 ? [] : [.. Traces.CriticalPath.Of(scope.Trace).Select(one => one.Index)];
        return kinds.Select(
            slow => Describe(scope, slow, runs, slow.Any(run => critical.Contains(run.Activity.Index))));
    }

    private static Finding Describe(AnalysisScope scope, RunSample[] slow, List<RunSample> runs, bool isCritical)
    {
        RunSample worst = slow[0];
        bool isRunning = worst.Attempt.IsOpen;
        int[] activities = [.. slow.Select(run => run.Activity.Index)];
        string verb = !isRunning ? "took" : slow.Length == 1 ? "is taking" : "are taking or took";
        Finding finding = new(
            Id,
            isRunning || isCritical ? Severity.Warning : Severity.Info,
            $"{scope.Subject(activities)} {verb} much longer than usual")
        {
            Evidence = EvidenceOf(worst),
            Details =
            [
                .. isCritical && !isRunning ? ["The delay is on the critical path."] : Array.Empty<string>(),
                .. Compare(worst, runs),
            ],
            Activities = activities,
            Agent = worst.Attempt.Agent,
            Attempt = worst.Attempt.Number,
            Micros = worst.Attempt.RunningMicros,
            NextSteps = isRunning
                ?
                [
                    scope.ActivityStep("See whether it makes progress", "logs", worst.Activity, " --follow"),
                    scope.ActivityStep("If it hangs, cancel it", "cancel", worst.Activity),
                    scope.RetryStep("Then run it again"),
                ]
                : [scope.ActivityStep("See its inputs and resource use", "show", worst.Activity)],
        };
        return scope.WithBlocked(
            finding, [.. slow.Where(run => run.Attempt.IsOpen).Select(run => run.Activity.Index)]);
    }

    private static string EvidenceOf(RunSample run)
    {
        string expected = Quantities.Duration(run.ExpectedMicros);
        string usual = run.Activity.InputBytes > 0 && run.Typical.Model.Grows
            ? $"{expected} that is expected for {Quantities.Bytes(run.Activity.InputBytes)} of input after"
            : $"median of {expected} over";
        return $"{AnalysisScope.Quoted(run.Activity.Name)} {(run.Attempt.IsOpen ? "has run" : "ran")} for "
            + $"{Quantities.Duration(run.RunMicros)}, {Quantities.Times(Math.Exp(run.Residual))} the {usual} "
            + $"{run.Predicted.Runs} runs{(run.Typical.IsFromHistory ? " in other campaigns" : "")}";
    }

    // Tells more work from the same work done more slowly.
    private static IEnumerable<string> Compare(RunSample worst, List<RunSample> runs)
    {
        ProgramUsage[] peers = [.. runs.Where(run => ReferenceEquals(run.Typical, worst.Typical) && !IsStraggler(run))
            .Select(run => run.Attempt.Figures?.Usage).OfType<ProgramUsage>().Where(usage => usage.CpuMicros > 0)];
        if (worst.Attempt.Figures?.Usage is not { CpuMicros: > 0 } own || peers.Length == 0)
        {
            yield break;
        }

        double read = own.ReadBytes / Math.Max(1 << 20, RunSamples.Median(peers.Select(one => (double)one.ReadBytes)));
        double cpu = own.CpuMicros / RunSamples.Median(peers.Select(one => (double)one.CpuMicros));
        if (read >= 2 && worst.Activity.InputBytes == 0)
        {
            yield return $"It read {Quantities.Times(read)} as much data as usual, so its input is probably larger.";
        }
        else if (cpu < Math.Exp(worst.Residual) / 2)
        {
            yield return "Its CPU time did not grow with its run time, so it waited for I/O, a lock or a busy host.";
        }
    }
}
