using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;

namespace Swarm.Dashboard.Charts;

/// <summary>The run times of a step's successful activities in microseconds, with quartiles by nearest rank.</summary>
public sealed record BoxPlot(string Step, int Runs, long Min, long Lower, long Median, long Upper, long Max)
{
    /// <summary>The plots of the steps that have several runs.</summary>
    public static IReadOnlyList<BoxPlot> Of(CampaignTrace trace) =>
    [
        .. trace.Activities.Where(one => one.Latest?.Outcome() == AttemptOutcome.Succeeded)
            .GroupBy(one => one.Definition.Kind.Name, one => one.Latest!.RunMicros(trace.UntilMicros))
            .Where(step => step.Count() > 1).Select(step => Of(step.Key, [.. step.Order()])),
    ];

    private static BoxPlot Of(string step, long[] sorted)
    {
        return new BoxPlot(step, sorted.Length, sorted[0], Quartile(1), Quartile(2), Quartile(3), sorted[^1]);

        long Quartile(int number) => sorted[(((sorted.Length * number) + 3) / 4) - 1];
    }
}
