using System.Globalization;
using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.Cli.Output;

namespace Swarm.Cli.Insight;

/// <summary>
/// The tables of <c>swarm campaign stats</c>. JSON and CSV have all columns; the terminal shows those with a heading.
/// </summary>
internal static class StatsTables
{
    internal static Grid Kinds(IEnumerable<GroupStatistics> kinds) => Grid.Of(
        kinds,
        [
            new("kind", "Step", one => Cell.Of(one.Name)),
            new("plugin", "", one => Cell.Of(one.Plugin)),
            .. Figures(isByAgent: false),
        ]);

    internal static Grid Agents(IEnumerable<GroupStatistics> agents) =>
        Grid.Of(agents, [new("agent", "Agent", one => Cell.Of(one.Name)), .. Figures(isByAgent: true)]);

    internal static Grid CriticalPath(IEnumerable<PathStep> steps) => Grid.Of<PathStep>(
        steps,
        new("activity", "Activity", one => Cell.Of(one.Name)),
        new("agent", "Agent", one => Cell.Of(one.Agent)),
        new("waitMicros", "Waited", one => Span(one.WaitMicros), true),
        new("retryMicros", "Retries", one => Span(one.RetryMicros), true),
        new("stagingMicros", "Staging", one => Span(one.StagingMicros), true),
        new("runMicros", "Ran", one => Span(one.RunMicros), true));

    internal static Grid Resources(IEnumerable<ResourceUse> uses) => Grid.Of<ResourceUse>(
        uses,
        new("kind", "Step", one => Cell.Of(one.Kind.Name)),
        new("plugin", "", one => Cell.Of(one.Kind.Plugin)),
        new("requestedMilliCores", "Cores", one => Cores(one.Requested.MilliCores), true),
        new("usedMilliCores", "Used p95", one => Cores(one.UsedMilliCores), true),
        new("requestedMemoryBytes", "Memory", one => Cell.Bytes(one.Requested.MemoryBytes), true),
        new("peakMemoryBytes", "Peak", one => Cell.Bytes(one.PeakMemoryBytes), true),
        new("timeLimitMicros", "Time limit", one => Span(one.TimeLimitMicros), true),
        new("longestRunMicros", "Longest", one => Span(one.LongestRunMicros), true),
        new("requestedGpus", "", one => Cell.Of(one.Requested.Gpus)),
        new("suggestedMilliCores", "", one => Optional(one.Suggested?.MilliCores)),
        new("suggestedMemoryBytes", "", one => Optional(one.Suggested?.MemoryBytes)),
        new("suggestedTimeLimitMicros", "",
            one => Optional(one.SuggestedTimeLimitMicros > 0 ? one.SuggestedTimeLimitMicros : null)),
        new("suggestion", "", one => Cell.Of(one.Suggestion)));

    internal static Grid Automatic(IEnumerable<AutomaticSavings> kinds) => Grid.Of<AutomaticSavings>(
        kinds,
        new("kind", "Step", one => Cell.Of(one.Kind.Name)),
        new("attempts", "Attempts", one => Cell.Of(one.Attempts), true),
        new("tooSmall", "Too small", one => Cell.Of(one.TooSmall), true),
        new("reservedGibHours", "GiB-h", one => Cell.Hours(one.ReservedGibHours), true),
        new("declaredGibHours", "If fixed", one => Cell.Hours(one.DeclaredGibHours), true),
        new("savedMemoryPercent", "Saved", one => Percent(one.SavedMemory), true),
        new("requestedMicros", "Time limits", one => Span(one.RequestedMicros), true),
        new("declaredMicros", "If fixed", one => Span(one.DeclaredMicros), true));

    internal static Grid Attempts(CampaignTrace trace) => Grid.Of<(TracedActivity Of, TracedAttempt Run)>(
        trace.Activities.SelectMany(activity => activity.Attempts.Select(attempt => (activity, attempt))),
        new("activity", "", one => Raw(one.Of.Name)),
        new("kind", "", one => Raw(one.Of.Definition.Kind.Name)),
        new("plugin", "", one => Raw(one.Of.Definition.Kind.Plugin)),
        new("attempt", "", one => Raw(one.Run.Number)),
        new("agent", "", one => Raw(one.Run.Agent)),
        new("outcome", "", one => Raw(one.Run.Outcome().ToString())),
        new("code", "", one => Raw(one.Run.Code.ToString())),
        new("readyMicros", "", one => Raw(one.Run.ReadyMicros)),
        new("startedMicros", "", one => Optional(one.Run.StartedMicros > 0 ? one.Run.StartedMicros : null)),
        new("endedMicros", "", one => Optional(one.Run.IsOpen ? null : one.Run.EndedMicros)),
        new("waitMicros", "", one => Raw(one.Run.WaitMicros(trace.UntilMicros))),
        new("stagingMicros", "", one => Raw(one.Run.StageMicros(trace.UntilMicros))),
        new("runMicros", "", one => Raw(one.Run.RunMicros(trace.UntilMicros))),
        new("cumulativeMicros", "", one => Raw(one.Run.BusyMicros(trace.UntilMicros))),
        new("badputMicros", "", one => Raw(one.Run.IsBadput(one.Of) ? one.Run.BusyMicros(trace.UntilMicros) : 0)),
        new("requestedMilliCores", "", one => Raw(one.Of.Definition.Needs.MilliCores)),
        new("requestedMemoryBytes", "", one => Raw(one.Of.Definition.Needs.MemoryBytes)),
        new("cpuMicros", "", one => Optional(one.Run.Figures?.Usage.CpuMicros)),
        new("peakMemoryBytes", "", one => Optional(one.Run.Figures?.Usage.PeakMemoryBytes)),
        new("stagedBytes", "", one => Optional(one.Run.Figures?.StagedBytes)),
        new("readBytes", "", one => Optional(one.Run.Figures?.Usage.ReadBytes)),
        new("writtenBytes", "", one => Optional(one.Run.Figures?.Usage.WrittenBytes)),
        new("outputBytes", "", one => Raw(one.Run.OutputBytes)));

    internal static (string Key, int Count)[] Parts(ActivityCounts counts) =>
    [
        ("completed", counts.Completed), ("reused", counts.Reused), ("failed", counts.Failed),
        ("canceled", counts.Canceled), ("skipped", counts.Skipped), ("running", counts.Running),
        ("queued", counts.Queued), ("waiting", counts.Waiting),
    ];

    internal static (string Key, int Count)[] Parts(AttemptCounts counts) =>
    [
        ("succeeded", counts.Succeeded), ("failed", counts.Failed), ("requeued", counts.Requeued),
        ("canceled", counts.Canceled), ("open", counts.Open), ("reuseChecks", counts.ReuseChecks),
    ];

    internal static Cell Span(long micros) =>
        Cell.Of(TimeSpan.FromMicroseconds(Math.Min(micros, long.MaxValue / 16))) with { Value = micros };

    internal static Cell Percent(double? share) => share is not { } value ? new Cell(null, "-", Tone.Faint)
        : new Cell((long)Math.Round(100 * value), string.Create(CultureInfo.InvariantCulture, $"{100 * value:0}%"));

    private static Cell Cores(int milliCores) => milliCores == 0 ? Cell.Count(0)
        : new Cell((long)milliCores, (milliCores / 1000.0).ToString("0.##", CultureInfo.InvariantCulture));

    private static Cell Optional(long? value) => new(value, "");

    private static Cell Raw(long value) => new(value, "");

    private static Cell Raw(string value) => new(value, "");

    private static IEnumerable<Column<GroupStatistics>> Figures(bool isByAgent) =>
    [
        new("activities", isByAgent ? "" : "Count", one => Cell.Of(one.Activities.Total), true),
        .. Parts(default(ActivityCounts)).Select((part, i) => new Column<GroupStatistics>(
            part.Key, !isByAgent && part.Key == "failed" ? "Failed" : "",
            one => Cell.Count(Parts(one.Activities)[i].Count), true)),
        new("attempts", isByAgent ? "Attempts" : "", one => Cell.Of(one.Attempts.Total), true),
        .. Parts(default(AttemptCounts)).Select((part, i) => new Column<GroupStatistics>(
            $"attempts{char.ToUpperInvariant(part.Key[0])}{part.Key[1..]}",
            isByAgent && part.Key == "failed" ? "Failed" : "",
            one => Cell.Count(Parts(one.Attempts)[i].Count), true)),
        new("cumulativeMicros", "Time", one => Span(one.CumulativeMicros), true),
        new("badputMicros", "Wasted", one => Span(one.BadputMicros), true, Rank: Rank.Low),
        new("stagingMicros", "", one => Raw(one.StagingMicros)),
        new("runMinMicros", "", one => Raw(one.RunMicros.Min)),
        new("runMeanMicros", "", one => Raw(one.RunMicros.Mean)),
        new("runMedianMicros", "Run p50", one => Span(one.RunMicros.Median), true),
        new("runP95Micros", "", one => Raw(one.RunMicros.P95)),
        new("runMaxMicros", "Run max", one => Span(one.RunMicros.Max), true),
        new("waitMeanMicros", "", one => Raw(one.WaitMicros.Mean)),
        new("waitMedianMicros", "Wait p50", one => Span(one.WaitMicros.Median), true, Rank: Rank.Low),
        new("waitP95Micros", "", one => Raw(one.WaitMicros.P95)),
        new("waitMaxMicros", "", one => Raw(one.WaitMicros.Max)),
        new("memoryMedianBytes", "", one => Raw(one.PeakMemoryBytes.Median)),
        new("memoryMaxBytes", "Memory", one => Cell.Bytes(one.PeakMemoryBytes.Max), true),
        new("cpuMicros", "", one => Raw(one.CpuMicros)),
        new("cpuEfficiencyPercent", "CPU", one => Percent(one.CpuEfficiency), true),
        new("stagedBytes", "Staged", one => Cell.Bytes(one.StagedBytes), true, Rank: Rank.Low),
        new("outputBytes", "Output", one => Cell.Bytes(one.OutputBytes), true, Rank: Rank.Low),
        new("readBytes", "", one => Raw(one.ReadBytes)),
        new("writtenBytes", "", one => Raw(one.WrittenBytes)),
    ];
}
