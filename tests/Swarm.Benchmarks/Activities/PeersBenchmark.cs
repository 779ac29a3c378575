namespace Swarm.Benchmarks.Activities;

/// <summary>
/// The same workloads on Ray, Parsl and Swarm, each through its public API. All stay up and take turns, so that a
/// change in the machine's speed affects them alike. A ratio is the median over those rounds.
/// </summary>
internal static class PeersBenchmark
{
    private static readonly string[] s_peers = ["ray", "parsl"];

    private static readonly (string Name, int Agents, bool IsReplicated)[] s_swarms =
        [("swarm3", 3, false), ("swarm1", 1, false), ("replicated3", 3, true)];

    private static readonly Case s_noops = new("noop", Workload.Noop, Count: 5_000, Repeats: 1, WarmUps: 8, Rounds: 7);
    private static readonly Case s_trues = new("true", Workload.True, Count: 1_000, Repeats: 1, WarmUps: 3, Rounds: 7);
    private static readonly Case s_single = new("single", Workload.True, Count: 1, Repeats: 50, WarmUps: 14, Rounds: 7);

    internal static async Task RunAsync(BenchmarkParts parts, BenchmarkReport figures, CancellationToken ct)
    {
        List<IAsyncDisposable> started = [];
        List<Contender> contenders = [];
        try
        {
            foreach (string name in s_peers)
            {
                await parts.RunAsync($"peers.{name}", async () =>
                {
                    PythonPeer peer = await PythonPeer.StartAsync(name, "peers.py", ct);
                    started.Add(peer);
                    await AddAsync(new(name, (work, count) => peer.RunAsync(work, count, ct)) { IsPeer = true });
                });
            }

            foreach ((string name, int agents, bool isReplicated) in s_swarms)
            {
                await parts.RunAsync($"peers.{name}", async () =>
                {
                    BenchSwarm swarm = await (isReplicated
                        ? BenchSwarm.StartReplicatedAsync(agents, ct) : BenchSwarm.StartAsync(agents, ct));
                    started.Add(swarm);
                    await AddAsync(Contender.Of(name, swarm, ct));
                });
            }

            if (contenders.Count > 0)
            {
                await CompareAsync(s_noops, contenders, figures, ct);
                await CompareAsync(s_trues, [.. contenders, new("floor", FloorAsync)], figures, ct);
                await CompareAsync(s_single, [.. contenders, new("floor", FloorAsync)], figures, ct);
            }
        }
        catch (Exception broken) when (BenchmarkParts.IsFailure(broken))
        {
            figures.ReportFailure("peers", broken.Message);
        }
        finally
        {
            foreach (IAsyncDisposable system in started)
            {
                await system.DisposeAsync();
            }
        }

        async Task AddAsync(Contender contender)
        {
            figures.WriteLine($"{contender.Name}, just started");
            foreach (Case one in new[] { s_noops, s_trues })
            {
                double seconds = await contender.RunAsync(one.Workload, one.Count);
                figures.Add($"{contender.Name}.{one.Name}.fresh_rate", one.Count / seconds, "a second");
            }

            contenders.Add(contender);
        }

        // The start of xargs itself must not count for a single process.
        async Task<double> FloorAsync(Workload workload, int count) => count > 1
            ? (await ToolBaselines.XargsAsync(count, Environment.ProcessorCount, ct)).Seconds
            : 1 / (await ToolBaselines.XargsAsync(25, 1, ct)).Rate;
    }

    /// <summary>The same turns between two builds of Swarm, of which the one on .NET is the peer.</summary>
    internal static async Task CompareBuildsAsync(
        BenchSwarm native, BenchSwarm managed, BenchmarkReport figures, CancellationToken ct)
    {
        List<Contender> builds =
        [
            Contender.Of("builds.native", native, ct),
            Contender.Of("builds.managed", managed, ct) with { IsPeer = true },
        ];
        foreach (Case one in new[] { s_noops, s_trues, s_single })
        {
            await CompareAsync(one, builds, figures, ct);
        }
    }

    private static async Task CompareAsync(
        Case one, List<Contender> contenders, BenchmarkReport figures, CancellationToken ct)
    {
        figures.WriteLine($"{one.Name}, warm, in turns");
        Dictionary<Contender, List<Turn>> turns = contenders.ToDictionary(each => each, _ => new List<Turn>());
        for (int round = -one.WarmUps; round < one.Rounds; round++)
        {
            foreach (Contender contender in contenders)
            {
                Turn turn = await TakeTurnAsync(contender, one, ct);
                if (round >= 0)
                {
                    turns[contender].Add(turn);
                }
            }
        }

        List<Turn>? best = contenders.Where(each => each.IsPeer).Select(peer => turns[peer])
            .MinBy(theirs => BenchmarkReport.Median([.. theirs.Select(turn => turn.Median)]));
        foreach (Contender contender in contenders)
        {
            bool hasRatio = contender is { Swarm: not null, IsPeer: false };
            Report($"{contender.Name}.{one.Name}", one, turns[contender], hasRatio ? best : null, figures);
        }
    }

    private static async Task<Turn> TakeTurnAsync(Contender contender, Case one, CancellationToken ct)
    {
        await ProcessTimes.WhenMachineIsQuietAsync(ct);
        double? before = contender.Swarm?.CpuSeconds();
        List<double> seconds = [];
        while (seconds.Count < one.Repeats)
        {
            seconds.Add(await contender.RunAsync(one.Workload, one.Count));
        }

        return new Turn(seconds, contender.Swarm?.CpuSeconds() - before);
    }

    private static void Report(string name, Case one, List<Turn> turns, List<Turn>? best, BenchmarkReport figures)
    {
        double[] all = [.. turns.SelectMany(turn => turn.Seconds)];
        if (one.Count > 1)
        {
            figures.Add($"{name}.rate", one.Count / BenchmarkReport.Median(all), "a second");
        }
        else
        {
            figures.Add($"{name}.p50_ms", 1000 * BenchmarkReport.Median(all), "ms from submission to result");
            figures.Add($"{name}.p95_ms", 1000 * BenchmarkReport.Quantile(all, 0.95), "ms");
        }

        if (turns.Sum(turn => turn.CpuSeconds) is double cpu and > 0)
        {
            figures.Add($"{name}.cpu_us", cpu * 1e6 / all.Length / one.Count, "us each: agents, broker and programs");
        }

        if (best is not null)
        {
            double times = BenchmarkReport.Median([.. turns.Zip(best, (own, peer) => own.Median / peer.Median)]);
            figures.Add(
                $"{name}.ratio", one.Count > 1 ? 1 / times : times,
                one.Count > 1 ? "x the best peer's rate" : "x the best peer's time");
        }
    }

    /// <summary>A turn is <c>Repeats</c> submissions of <c>Count</c> tasks, one submission after the other.</summary>
    private sealed record Case(string Name, Workload Workload, int Count, int Repeats, int WarmUps, int Rounds);

    /// <summary>A system that runs a number of tasks, and returns the seconds that they took.</summary>
    private sealed record Contender(string Name, Func<Workload, int, Task<double>> RunAsync, BenchSwarm? Swarm = null)
    {
        internal bool IsPeer { get; init; }

        internal static Contender Of(string name, BenchSwarm swarm, CancellationToken ct) =>
            new(name, (work, count) => swarm.RunAsync(work.CampaignOf(count), ct), swarm);
    }

    private sealed record Turn(List<double> Seconds, double? CpuSeconds)
    {
        internal double Median => BenchmarkReport.Median(Seconds);
    }
}
