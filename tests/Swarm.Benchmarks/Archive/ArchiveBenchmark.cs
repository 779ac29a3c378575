using Swarm.Benchmarks.Activities;
using Swarm.Sdk;

namespace Swarm.Benchmarks.Archive;

/// <summary>
/// Measures an idle agent's memory and the time to restart and to join, as the archive grows, against the same swarm
/// while it was empty.
/// </summary>
internal static class ArchiveBenchmark
{
    private const int Repeats = 3;
    private const int LargeCampaign = 100_000;
    private const int Submitters = 32;

    // Long enough for the checkpoint of an idle log, and for the archived campaigns to be closed.
    private static readonly TimeSpan s_rest = TimeSpan.FromSeconds(70);

    internal static async Task RunAsync(Func<string, bool> isWanted, BenchmarkReport report, CancellationToken ct)
    {
        if (isWanted("million") || isWanted("ten-million"))
        {
            await using BenchSwarm swarm = await BenchSwarm.StartAsync(1, ct);
            Figures empty = await MeasureAsync(swarm, "archive.empty", null, report, ct);
            await RunLargeAsync(swarm, 1_000_000, ct);
            await MeasureAsync(swarm, "archive.million", empty, report, ct);
            if (isWanted("ten-million"))
            {
                await RunLargeAsync(swarm, 9_000_000, ct);
                await MeasureAsync(swarm, "archive.ten_million", empty, report, ct);
            }
        }

        if (isWanted("small-campaigns"))
        {
            await using BenchSwarm swarm = await BenchSwarm.StartAsync(1, ct);
            Figures empty = await MeasureAsync(swarm, "archive.no_campaigns", null, report, ct);
            await Parallel.ForAsync(
                0,
                100_000,
                new ParallelOptions { MaxDegreeOfParallelism = Submitters, CancellationToken = ct },
                async (_, token) => await (await NoOps(3).DispatchAsync(swarm.Client, token)).Completion);
            await MeasureAsync(swarm, "archive.small_campaigns", empty, report, ct);
        }
    }

    private static async Task RunLargeAsync(BenchSwarm swarm, int activities, CancellationToken ct)
    {
        for (int done = 0; done < activities; done += LargeCampaign)
        {
            await swarm.RunAsync(NoOps(LargeCampaign), ct);
        }
    }

    private static Campaign NoOps(int count)
    {
        Campaign campaign = new("no-ops");
        for (int i = 0; i < count; i++)
        {
            campaign.Noop($"a{i}");
        }

        return campaign;
    }

    private static async Task<Figures> MeasureAsync(
        BenchSwarm swarm, string name, Figures? empty, BenchmarkReport report, CancellationToken ct)
    {
        await Task.Delay(empty is null ? TimeSpan.Zero : s_rest, ct);
        report.Add($"{name}.memory", ProcessTimes.MemoryBytes(swarm.FirstPid, "VmRSS") / 1e6, "MB");
        (List<double> joins, List<double> restarts) = ([], []);

        // The first start also enrols.
        await swarm.JoinAsync(ct);
        for (int i = 0; i < Repeats; i++)
        {
            await swarm.StopLastAsync(keepsState: false, ct);
            joins.Add((await swarm.JoinAsync(ct)).TotalSeconds);
            await swarm.StopLastAsync(keepsState: true, ct);
            restarts.Add((await swarm.JoinAsync(ct)).TotalSeconds);
        }

        await swarm.StopLastAsync(keepsState: false, ct);
        Figures figures = new(BenchmarkReport.Median(joins), BenchmarkReport.Median(restarts));
        report.Add($"{name}.join", figures.JoinSeconds, "s");
        report.Add($"{name}.restart", figures.RestartSeconds, "s");
        if (empty is not null)
        {
            report.Add($"{name}.join_ratio", figures.JoinSeconds / empty.JoinSeconds, "× empty");
            report.Add($"{name}.restart_ratio", figures.RestartSeconds / empty.RestartSeconds, "× empty");
        }

        return figures;
    }

    private sealed record Figures(double JoinSeconds, double RestartSeconds);
}
