using Swarm.Analysis.Traces;
using Swarm.Model;

namespace Swarm.UnitTests.Dashboard;

/// <summary>Builds synthetic traces. Times are in seconds after the submission.</summary>
internal static class Traces
{
    internal const long Second = 1_000_000;
    internal const long Submitted = 1_700_000_000 * Second;

    /// <summary>A submitted campaign. An activity's kind is its name up to the first hyphen.</summary>
    internal static CampaignTrace Of(params IEnumerable<(string Name, int[] Parents)> activities) =>
        new CampaignTrace(
            "id",
            "test",
            [
                .. activities.Select(
                    one => new ActivityDefinition(one.Name, new(one.Name.Split('-')[0] + "-*", "shell"), one.Parents)),
            ]).With([new TraceChange(Submitted, -1, ActivityState.Running)]);

    internal static long At(double seconds) => Submitted + (long)(seconds * Second);

    /// <summary>The changes of an attempt that is ready at 0 and completes.</summary>
    internal static TraceChange[] Run(
        int activity, string agent, double start, double end, long stagedBytes = 0, long outputBytes = 0) =>
    [
        new(At(0), activity, ActivityState.Queued),
        new(At(start), activity, ActivityState.Assigned, 1, agent),
        new(At(end), activity, ActivityState.Completed, 1, agent)
        {
            Figures = new RunFigures(stagedBytes, RunMicros: At(end) - At(start)),
            OutputBytes = outputBytes,
        },
    ];
}
