using System.Globalization;
using Swarm.Core.Primitives;

namespace Swarm.Lab.Planning;

/// <summary>Draws the campaigns of a run. Generated jobs are <c>noop</c> activities that sleep and write.</summary>
internal static class WorkloadGenerator
{
    private const int DefaultRetries = 3;

    // The 90th percentile of the standard normal distribution.
    private const double Z90 = 1.2815515655;

    internal static IReadOnlyList<Submission> Draw(WorkloadSetup workload, int seed)
    {
        if (workload.Campaign?.Graph is { } graph)
        {
            graph = Rewrite(graph, spec => spec with { Retries = workload.Retries ?? spec.Retries });
            return [new Submission(TimeSpan.Zero, graph, SiteOf(0))];
        }

        // Jobs that arrive at once are divided among the sites.
        Rng rng = new((ulong)seed << 16);
        int sites = Math.Max(1, workload.At.Count);
        return
        [
            .. Enumerable.Range(0, workload.Jobs).Select(job => DrawJob(workload, job, rng))
                .Chunk(workload.Rate > 0 ? workload.Rate : (workload.Jobs + sites - 1) / sites)
                .Select((jobs, number) => new Submission(
                    TimeSpan.FromSeconds(workload.Rate > 0 ? number : 0),
                    CampaignGraph.Create(CampaignId.Parse($"jobs-{number}"), "lab", jobs, []),
                    SiteOf(number))),
        ];

        string? SiteOf(int campaign) => workload.At.Count == 0 ? null : workload.At[campaign % workload.At.Count];
    }

    /// <summary>A campaign with each activity replaced.</summary>
    internal static CampaignGraph Rewrite(CampaignGraph graph, Func<ActivitySpec, ActivitySpec> change) =>
        CampaignGraph.Create(graph.Id, graph.Name, [.. graph.Activities.Select(change)], graph.Files, graph.Settings);

    private static ActivitySpec DrawJob(WorkloadSetup workload, int job, Rng rng)
    {
        TimeSpan time = TimeSpan.FromMilliseconds(Math.Round(DrawTime(workload, rng).TotalMilliseconds));
        int width = workload.Width;
        int[] parents = workload.Shape == WorkloadShape.Bag || job < width ? []
            : workload.Shape == WorkloadShape.Chains ? [job - width]
            : [.. Enumerable.Range(0, 2).Select(_ => (((job / width) - 1) * width) + (int)rng.Below(width)).Distinct()];
        return new ActivitySpec
        {
            Name = $"job-{job}",
            Plugin = "noop",
            Options = new Dictionary<string, string>
            {
                ["sleep"] = time.TotalSeconds.ToString("0.###", CultureInfo.InvariantCulture),
                ["bytes"] = $"{workload.OutputBytes}",
            },
            Inputs =
                [.. parents.Select(parent => ActivityInput.Of(new DataRef.Output($"job-{parent}", $"out-{parent}")))],
            Outputs = [new DataRef.Relative($"out-{job}")],
            Resources = new Resources(workload.Cores * 1000, (long)workload.MemoryMib << 20),
            Retries = workload.Retries ?? DefaultRetries,
            ExpectedTime = time,
        };
    }

    private static TimeSpan DrawTime(WorkloadSetup workload, Rng rng)
    {
        if (workload.Median is not { } median)
        {
            return workload.Shortest + ((workload.Longest - workload.Shortest) * Uniform());
        }

        // The Box-Muller transform.
        double normal = Math.Sqrt(-2 * Math.Log(1 - Uniform())) * Math.Cos(2 * Math.PI * Uniform());
        double factor = Math.Exp(normal * Math.Log(workload.P90 / median) / Z90);
        return median * Math.Min(factor, workload.Longest / median);

        double Uniform() => (rng.Next() >> 11) / (double)(1UL << 53);
    }
}
