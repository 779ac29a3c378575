using Swarm.Model;

namespace Swarm.Benchmarks.Core;

/// <summary>The CPU time to grow a campaign's graph by one generator's result.</summary>
internal static class ExpansionBenchmark
{
    private const int Repeats = 9;

    internal static Task RunAsync(BenchmarkReport report, CancellationToken cancellationToken)
    {
        foreach ((int existing, int added) in new[] { (1, 100_000), (1, 10_000), (100_000, 10), (1_000, 10) })
        {
            cancellationToken.ThrowIfCancellationRequested();
            CampaignGraph graph = Build(existing);
            ExpansionResult result = new([.. Enumerable.Range(0, added).Select(i => $"parts/sample{i}.fq")]);
            double[] times = new double[Repeats];
            for (int i = 0; i < Repeats; i++)
            {
                TimeSpan start = Environment.CpuUsage.TotalTime;
                GC.KeepAlive(Expander.Grow(graph, existing, result));
                times[i] = (Environment.CpuUsage.TotalTime - start).TotalMilliseconds;
            }

            report.Add($"expansion.{added}_into_{existing}.cpu", BenchmarkReport.Median(times), "ms");
        }

        return Task.CompletedTask;
    }

    private static CampaignGraph Build(int existing)
    {
        DataRef.Output file = new("a0", "%%1.text%%");
        SubCampaign body = new(
            [Step("job") with { Arguments = ["wc", $"{file}"], Inputs = [ActivityInput.Of(file)] }],
            [new ActivityInput(new DataRef.Output("job", ""), "%%1.key%%")]);
        Expansion each = new(ExpansionKind.EachFile, "each") { Body = body, MaxItems = CampaignGraph.MaxActivities };
        return CampaignGraph.Create(
            CampaignId.New(),
            "benchmark",
            [
                .. Enumerable.Range(0, existing).Select(i => Step($"a{i}") with { After = i > 0 ? [$"a{i / 2}"] : [] }),
                .. each.ToActivities(Step("each") with { Outputs = [] }, new DataRef.Output("a0", "")),
            ],
            []);
    }

    private static ActivitySpec Step(string name) =>
        new() { Name = name, Plugin = "shell", Outputs = [new DataRef.Relative("out")] };
}
