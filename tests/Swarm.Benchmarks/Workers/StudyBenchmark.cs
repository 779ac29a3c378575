using System.Diagnostics;
using Swarm.Benchmarks.Activities;
using Swarm.Sdk;
using Activity = Swarm.Sdk.Activity;

namespace Swarm.Benchmarks.Workers;

/// <summary>
/// The shape of a seismic hazard study: many campaigns, each of which reduces many small intermediate files.
/// Allocations end after a minute, and every twentieth campaign kills a worker.
/// </summary>
internal static class StudyBenchmark
{
    private const int Campaigns = 945;
    private const int Writers = 27_720 - Campaigns;
    private const int Files = 900_000;
    private const int AtOnce = 6;

    internal static async Task RunAsync(BenchmarkReport figures, CancellationToken ct)
    {
        string worker = $"'{BenchSwarm.Program()}' worker start --token-file $SWARM_TOKEN_FILE --cores 2 --copy "
            + "--walltime 60s --reconnect 5s >/dev/null 2>&1 &";
        (string Key, string Value)[] group =
        [
            ("NAME", "study"), ("CORES", "2"), ("NODES", "2"), ("MAX", "4"),
            ("START__0", "sh"), ("START__1", "-c"), ("START__2", $"setsid sh -c \"{worker} {worker}\"; :"),
        ];
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(
            1,
            ct,
            [("SWARM_WORKERS__ONLY", "true"), .. group.Select(
                one => ($"SWARM_WORKERS__GROUPS__0__{one.Key}", one.Value))]);
        long start = Stopwatch.GetTimestamp();
        int[] stored = new int[Campaigns];
        ParallelOptions options = new() { MaxDegreeOfParallelism = AtOnce, CancellationToken = ct };
        await Parallel.ForAsync(0, Campaigns, options, async (site, token) =>
        {
            await RunAsync(swarm, site, token);
            if (site % 45 == 44)
            {
                stored[site] = Directory.EnumerateFiles(swarm.RootOf(0), "*", SearchOption.AllDirectories).Count();
                figures.WriteLine(
                    $"{site + 1} campaigns, {Stopwatch.GetElapsedTime(start).TotalSeconds:0} s: {stored[site]} files");
            }
        });
        int Logged(string text) => swarm.FirstLog().Count(line => line.Contains(text, StringComparison.Ordinal));
        figures.Add("study.seconds", Stopwatch.GetElapsedTime(start).TotalSeconds, "s, with every sum right");
        figures.Add("study.most_files", stored.Max(), $"files below the agent's root, of {Files:N0} written");
        figures.Add("study.allocations", Logged("was submitted"), "allocations");
        figures.Add("study.killed", Logged("has left: its connection has ended"), "workers killed");
    }

    // File N holds the number N, so a sum shows each lost or doubled file.
    private static async Task RunAsync(BenchSwarm swarm, int site, CancellationToken ct)
    {
        static long FirstFile(int writer) => (long)writer * Files / Writers;
        (int first, int end) = (site * Writers / Campaigns, (site + 1) * Writers / Campaigns);
        Campaign campaign = new($"site-{site}");
        Activity curve =
            campaign.Step("curve").Bash("awk '{ n += $1 } END { printf \"%d\", n }' d*/* > sum").Writes("sum");
        for (int i = first; i < end; i++)
        {
            string kill = site % 20 == 0 && i == first ? "; [ $SWARM_ATTEMPT != 1 ] || kill -KILL $PPID" : "";
            string line =
                $"mkdir d{i}; for n in {{{FirstFile(i)}..{FirstFile(i + 1) - 1}}}; do echo $n > d{i}/$n; done";
            curve.Reads(campaign.Step("synth", i).Bash(line + kill).Writes($"d{i}").Intermediate().Output);
        }

        using CampaignRun run = await campaign.DispatchAsync(swarm.Client, ct);
        await BenchSwarm.RequireSuccessAsync(run, ct);
        string path = Path.Combine(swarm.Folder, $"sum-{site}");
        await swarm.Client.Find($"{run.Id}/curve/sum").SaveAsAsync(path, ct);
        long expected = (FirstFile(first) + FirstFile(end) - 1) * (FirstFile(end) - FirstFile(first)) / 2;
        if (File.ReadAllText(path) != $"{expected}")
        {
            throw new InvalidOperationException($"site {site} has the sum {File.ReadAllText(path)}, not {expected}");
        }
    }
}
