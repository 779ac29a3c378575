using System.Collections.Concurrent;
using Xunit;

namespace Swarm.EndToEndTests.Histories;

/// <summary>Random campaigns and histories on real daemons, compared with a sequential reference.</summary>
public sealed class HistoryTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private const int MaxShown = 6;

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public Task A_history_on_one_agent_agrees_with_the_reference()
    {
        Feature[] cheap = [.. Features.All.Where(feature => !feature.IsCostly)];
        HistoryGenerator generator = new(cheap, includesOpenFaults: false);
        Part[] small = [.. generator.Generate(1).Select(part => part with { Size = Math.Min(part.Size, 2) })];
        return AssertAgreeAsync(cheap, [("seed 1", small)], maxTrials: 0, jobs: 1);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public Task Growing_campaigns_agree_with_an_undisturbed_run()
    {
        const string OnLaptop = "branches:1:8,await-random:2:0,race:3:0,when-each:4:0,kill-program:5:0,catch:6:0,"
            + "at-most-once:7:0,interrupt:8:0,await-list:9:0,hand-over:10:0,unseen-failure:11:0";
        const string InSwarm =
            "detached:1:0,await-file:2:0,kill-program:3:0,when-any:4:0,at-most-once:5:0,kill-host:6:0,unawaited:7:0";
        return AssertAgreeAsync(
            ProgramFeatures.All, [("laptop", PartsOf(OnLaptop)), ("swarm", PartsOf(InSwarm))], maxTrials: 0, jobs: 1);
    }

    /// <summary>tests/histories.sh passes its options to this test as variables.</summary>
    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    [Trait("Tier", "Full")]
    public Task Histories_with_all_features_agree_with_the_reference()
    {
        static string? Option(string name) => Environment.GetEnvironmentVariable($"SWARM_HISTORIES_{name}");

        IReadOnlyList<Feature> features =
            Option("ONLY") is { } only ? [.. only.Split(',').Select(Features.Named)] : Features.All;
        HistoryGenerator generator = new(features, Option("OPEN_FAULTS") is not null);
        IEnumerable<(string, IReadOnlyList<Part>)> histories = Option("REPLAY") is { } parts
            ? [("replay", PartsOf(parts))]
            : Enumerable.Range(int.Parse(Option("FROM") ?? "1"), int.Parse(Option("SEEDS") ?? "3"))
                .Select(seed => ($"seed {seed}", generator.Generate(seed)));
        return AssertAgreeAsync(
            features, histories, int.Parse(Option("SHRINK") ?? "0"), int.Parse(Option("JOBS") ?? "1"));
    }

    private static IReadOnlyList<Part> PartsOf(string text) => [.. text.Split(',').Select(Part.Parse)];

    private async Task AssertAgreeAsync(
        IReadOnlyList<Feature> features, IEnumerable<(string, IReadOnlyList<Part>)> histories, int maxTrials, int jobs)
    {
        ConcurrentQueue<IReadOnlyList<Part>> passed = [];
        ConcurrentQueue<string> failed = [];
        await Parallel.ForEachAsync(histories, new ParallelOptions { MaxDegreeOfParallelism = jobs }, async (one, _) =>
        {
            (string name, IReadOnlyList<Part> parts) = one;
            long start = TimeProvider.System.GetTimestamp();
            IReadOnlyList<Mismatch> found = await HistoryRun.RunAsync(parts, programs, maxTrials == 0 ? output : null);
            double seconds = TimeProvider.System.GetElapsedTime(start).TotalSeconds;
            output.WriteLine(
                $"{name} {(found.Count == 0 ? "passed" : "FAILED")} in {seconds:0} s: {string.Join(',', parts)}");
            if (found.Count == 0)
            {
                passed.Enqueue(parts);
            }
            else
            {
                failed.Enqueue($"{name}: {found[0]}");
                await ReportAsync(parts, found, maxTrials);
            }
        });

        PairCoverage coverage = new(features);
        Array.ForEach([.. passed], coverage.Add);
        Write(coverage.Report());
        Assert.True(failed.IsEmpty, string.Join('\n', failed));
    }

    private async Task ReportAsync(IReadOnlyList<Part> parts, IReadOnlyList<Mismatch> found, int maxTrials)
    {
        Write(found.Take(MaxShown).Select(mismatch => $"  {mismatch}"));
        string check = found[0].Check;
        IReadOnlyList<Part> small = await Shrinker.ShrinkAsync(parts, maxTrials, async smaller =>
        {
            IReadOnlyList<Mismatch> again = await HistoryRun.RunAsync(smaller, programs, null);
            bool isSame = again.Count > 0 && again[0].Check == check;
            found = isSame ? again : found;
            return isSame;
        });
        if (small != parts)
        {
            Write(found.Take(MaxShown).Select(mismatch => $"  shrunk: {mismatch}"));
        }

        Write(HistoryText.Of(small).Select(line => $"    {line}"));
    }

    private void Write(IEnumerable<string> lines)
    {
        foreach (string line in lines.SelectMany(text => text.Split('\n')))
        {
            output.WriteLine(line);
        }
    }
}
