using Swarm.Analysis.Client;
using Swarm.Analysis.Prediction;
using Swarm.Analysis.Traces;
using Swarm.Benchmarks.Activities;
using Swarm.Model;
using Swarm.Sdk;
using static Swarm.Benchmarks.Prediction.PredictionErrors;

namespace Swarm.Benchmarks.Prediction;

/// <summary>
/// Runs real tools with automatic limits, one run at a time, on new inputs whose sizes span a factor of 100. Each run
/// after the tenth is compared with what the agent had predicted before it, and with the request that it got.
/// </summary>
internal static class InputSizeBenchmark
{
    private const int Runs = 30;
    private const int FirstRuns = 10;
    private const double Mib = 1 << 20;

    internal static async Task RunAsync(BenchSwarm swarm, BenchmarkReport report, CancellationToken cancellationToken)
    {
        await ToolBaselines.ScriptAsync(1, SizedTool.Prepare(swarm.Folder), cancellationToken);
        List<Judged> all = [];
        foreach (SizedTool tool in SizedTool.All)
        {
            List<Judged> runs = await MeasureAsync(swarm, tool, report, cancellationToken);
            Write(runs, report, $"prediction.{tool.Name}");
            all.AddRange(runs);
        }

        Write(all, report, "prediction.tools");
    }

    private static async Task<List<Judged>> MeasureAsync(
        BenchSwarm swarm, SizedTool tool, BenchmarkReport report, CancellationToken cancellationToken)
    {
        Random random = new(tool.Name.Sum(letter => letter));
        int[] counts =
            [.. Enumerable.Range(0, Runs).Select(i => (int)(tool.Smallest * Math.Pow(100, i / (Runs - 1.0))))];
        random.Shuffle(counts);
        List<Judged> judged = [];
        KindPrediction? before = null;
        foreach ((int number, int count) in counts.Index())
        {
            string command = tool.Generate(swarm.Folder, count, random);
            Campaign campaign = new(tool.Name);
            Activity input = campaign.Step("input").Bash($"mv '{swarm.Folder}/input' .").Writes("input").Intermediate();
            campaign.Step(tool.Name).Bash(command).Reads(input.Output)
                .Needs(memory: "2 GiB").Within(TimeSpan.FromMinutes(30)).AutoSize();
            await swarm.RunAsync(campaign, cancellationToken);

            CampaignTrace trace = await swarm.Client.ReadTraceAsync("last", cancellationToken);
            TracedActivity run = trace.Activities.Single(one => one.Name == tool.Name);
            RunFigures last = run.Latest!.Figures!;
            report.WriteLine(
                $"{tool.Name}: {run.InputBytes / Mib:0.00} MiB in, {last.RunMicros / 1e6:0.00} s, "
                + $"{last.Usage.CpuMicros / 1e6:0.00} s of CPU, peak {last.Usage.PeakMemoryBytes / Mib:0} of "
                + $"{last.Granted.MemoryBytes / Mib:0} MiB, {run.Attempts.Count} attempt(s)");
            judged.AddRange(number < FirstRuns ? [] : [new Judged(run, before!)]);
            before = (await swarm.Client.ReadPredictionsAsync(trace, cancellationToken)).For(run.Definition.Kind);
        }

        return judged;
    }

    private static void Write(List<Judged> runs, BenchmarkReport report, string prefix)
    {
        Judged[] peaked = [.. runs.Where(run => run.Peak > 0 && run.Before.Memory is not null)];
        AddMedian("time.median", runs, run => Error(run.Time.Expected, run.Micros), "% error");
        AddMedian("time.blind", runs, run => Error(run.Before.Time!.ExpectedAt(0), run.Micros), "% without sizes");
        AddShare("time.covered", runs, run => run.Micros >= run.Time.Low && run.Micros <= run.Time.High, "% in range");
        AddMedian("memory.median", peaked, run => Error(run.Memory.Expected, run.Peak), "% error");
        AddMedian("memory.blind", peaked, run => Error(run.Before.Memory!.ExpectedAt(0), run.Peak), "% without sizes");
        AddShare(
            "memory.covered", peaked, run => run.Peak >= run.Memory.Low && run.Peak <= run.Memory.High, "% in range");
        AddShare("requests.small", runs, run => run.Of.Attempts.Count > 1, "% of first attempts were killed");

        // These runs are shorter than the minute to which a time limit is rounded up.
        AddShare("requests.short", runs, run => run.Micros > 1.5 * run.Time.High, "% over the unrounded time limit");

        double seconds = runs.Sum(run => run.Micros / 1e6);
        double largest = runs.Max(run => run.Peak) * seconds;
        double used = runs.Sum(run => run.Peak * (run.Micros / 1e6));
        double reserved = runs.SelectMany(run => run.Of.Attempts)
            .Sum(attempt => attempt.Figures!.Granted.MemoryBytes * (attempt.Figures.RunMicros / 1e6));
        report.Add($"{prefix}.reserved", 100 * reserved / largest, "% of the memory-hours of the largest peak for all");
        report.Add($"{prefix}.reserved.least", 100 * used / largest, "% if each run requested exactly its peak");
        report.Add($"{prefix}.reserved.declared", 100 * reserved / (2048 * Mib * seconds), "% of those of 2 GiB");

        void AddMedian(string name, IEnumerable<Judged> some, Func<Judged, double> error, string unit) =>
            report.Add($"{prefix}.{name}", BenchmarkReport.Median([.. some.Select(error)]), unit);

        void AddShare(string name, IReadOnlyList<Judged> some, Func<Judged, bool> holds, string unit) =>
            report.Add($"{prefix}.{name}", 100.0 * some.Count(holds) / some.Count, unit);
    }

    /// <summary>A run, with what was known before it.</summary>
    private sealed record Judged(TracedActivity Of, KindPrediction Before)
    {
        internal long Micros => Of.Latest!.Figures!.RunMicros;

        internal long Peak => Of.Latest!.Figures!.Usage.PeakMemoryBytes;

        internal SizeModel.Estimate Time => Before.Time!.At(Of.InputBytes);

        internal SizeModel.Estimate Memory => Before.Memory!.At(Of.InputBytes);
    }
}
