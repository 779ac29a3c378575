using System.Globalization;
using Swarm.Core.Primitives;

namespace Swarm.Lab.Planning;

/// <summary>Draws the campaigns of a run. Generated jobs are <c>noop</c> activities that sleep and write.</summary>
internal static class WorkloadGenerator
{
    private const int DefaultRetries = 3;

    // The 90th percentile of the standard normal distribution.
    private const double Z90 = 1.2815515655;

    private const double MaxEstimateSeconds = 365 * TimeSpan.SecondsPerDay;

    internal static IReadOnlyList<Submission> Draw(WorkloadSetup workload, int seed)
    {
        Rng rng = StreamOf(seed, 3);
        return
        [
            .. DrawExact(workload, seed).Select(one => one with
            {
                RunTimes = one.Graph.Activities
                    .ToDictionary(job => job.Name, job => job.ExpectedTime ?? workload.Job.Longest),
                Graph = workload.EstimateError == 1 ? one.Graph
                    : Rewrite(one.Graph, job => job with { ExpectedTime = EstimateOf(job) }),
            }),
        ];

        TimeSpan? EstimateOf(ActivitySpec job) => (job.ExpectedTime, workload.EstimateError) is ({ } time, { } error)
            ? TimeSpan.FromSeconds(Math.Min(time.TotalSeconds * Math.Pow(error, rng.Normal()), MaxEstimateSeconds))
            : null;
    }

    /// <summary>A campaign with each activity replaced.</summary>
    internal static CampaignGraph Rewrite(CampaignGraph graph, Func<ActivitySpec, ActivitySpec> change) =>
        CampaignGraph.Create(graph.Id, graph.Name, [.. graph.Activities.Select(change)], graph.Files, graph.Settings);

    private static Submission[] DrawExact(WorkloadSetup workload, int seed)
    {
        if (workload.Campaign?.Graph is { } graph)
        {
            graph = Rewrite(graph, spec => spec with { Retries = workload.Retries ?? spec.Retries });
            return [new Submission(TimeSpan.Zero, graph, SiteOf(0))];
        }

        // Jobs that arrive at once are divided among the sites.
        (Rng rng, Rng sizes) = (StreamOf(seed, 0), StreamOf(seed, 1));
        int sites = Math.Max(1, workload.At.Count);
        int together = workload.Arrivals == Arrivals.Poisson ? 1
            : workload.Rate > 0 ? (int)workload.Rate : (workload.Jobs + sites - 1) / sites;
        return
        [
            .. Enumerable.Range(0, workload.Jobs).Select(job => DrawJob(workload, job, rng, sizes))
                .Chunk(together)
                .Zip(DrawArrivals(workload, StreamOf(seed, 2)), (jobs, at) => (Jobs: jobs, At: at))
                .Select((one, number) => new Submission(
                    one.At,
                    CampaignGraph.Create(CampaignId.Parse($"jobs-{number}"), "lab", one.Jobs, []),
                    SiteOf(number))),
        ];

        string? SiteOf(int campaign) => workload.At.Count == 0 ? null : workload.At[campaign % workload.At.Count];
    }

    private static IEnumerable<TimeSpan> DrawArrivals(WorkloadSetup workload, Rng rng)
    {
        for (double seconds = 0; ;)
        {
            yield return TimeSpan.FromSeconds(seconds);
            seconds +=
                workload.Arrivals == Arrivals.Poisson ? rng.Exponential() / workload.Rate : Math.Sign(workload.Rate);
        }
    }

    private static ActivitySpec DrawJob(WorkloadSetup workload, int job, Rng rng, Rng sizes)
    {
        JobSetup setup = DrawClass(workload, sizes);
        TimeSpan time = TimeSpan.FromMilliseconds(Math.Round(DrawTime(setup, rng).TotalMilliseconds));
        int width = workload.Width;
        int[] parents = workload.Shape == WorkloadShape.Bag || job < width ? []
            : workload.Shape == WorkloadShape.Chains ? [job - width]
            : [.. DrawTwo(width, rng).Select(place => (((job / width) - 1) * width) + place)];
        return new ActivitySpec
        {
            Name = $"job-{job}",
            Plugin = "noop",
            Options = new Dictionary<string, string>
            {
                ["sleep"] = time.TotalSeconds.ToString("0.###", CultureInfo.InvariantCulture),
                ["bytes"] = $"{setup.OutputBytes}",
            },
            Inputs =
                [.. parents.Select(parent => ActivityInput.Of(new DataRef.Output($"job-{parent}", $"out-{parent}")))],
            Outputs = [new DataRef.Relative($"out-{job}")],
            Resources = new Resources(
                (int)Math.Round(setup.Cores.Quantile(sizes.Uniform()) * 1000),
                (long)(setup.MemoryMib.Quantile(sizes.Uniform()) * (1 << 20))),
            Retries = workload.Retries ?? DefaultRetries,
            ExpectedTime = time,
        };
    }

    // Two different places in a layer, or its only one.
    private static int[] DrawTwo(int width, Rng rng)
    {
        int first = (int)rng.Below(width);
        return width == 1 ? [first] : [first, (first + 1 + (int)rng.Below(width - 1)) % width];
    }

    private static JobSetup DrawClass(WorkloadSetup workload, Rng rng)
    {
        double left = rng.Uniform() * workload.Mix.Sum(job => job.Weight);
        return workload.Mix.Count == 0 ? workload.Job
            : workload.Mix.FirstOrDefault(job => (left -= job.Weight) < 0, workload.Mix[^1]);
    }

    private static TimeSpan DrawTime(JobSetup job, Rng rng) => job.Median is { } median
        ? median * Math.Min(Math.Exp(rng.Normal() * Math.Log(job.P90 / median) / Z90), job.Longest / median)
        : job.Shortest + ((job.Longest - job.Shortest) * rng.Uniform());

    // Each property has a stream of its own, so that a change of one setting leaves the other draws as they are.
    private static Rng StreamOf(int seed, ulong stream) => new(((ulong)seed << 16) + (stream << 56));
}
