using NATS.Client.Core;
using Swarm.Benchmarks.Activities;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Benchmarks.Selection;

/// <summary>
/// The latency of one decision on an idle swarm. Four real daemons with a durable log are interleaved with key creation
/// in three-node etcd and in a replicated JetStream key-value store. The same is repeated with the log replicated on
/// that store's servers, and then ten daemons are measured.
/// </summary>
internal static class DecisionLatency
{
    private const int Legs = 3;

    // The runtime recompiles hot code, and daemons run for days, so only warm measurements count.
    private const int WarmRival = 100;
    private const int Warm = 1_000;
    private const int Each = 100;

    /// <summary>Measures the parts selected by name.</summary>
    internal static async Task RunAsync(
        Predicate<string> isWanted, BenchmarkReport figures, CancellationToken cancellationToken)
    {
        if (isWanted("daemons4.rivals"))
        {
            await TryAsync("daemons4.rivals", figures, () => CompareAsync(false, figures, cancellationToken));
        }

        if (isWanted("replicated4.rivals"))
        {
            await TryAsync("replicated4.rivals", figures, () => CompareAsync(true, figures, cancellationToken));
        }

        if (isWanted("daemons10"))
        {
            await TryAsync("daemons10", figures, () => TenAsync(figures, cancellationToken));
        }

        if (isWanted("leader_killed"))
        {
            await TryAsync("leader_killed", figures, () => LeaderKilled.RunAsync(figures, cancellationToken));
        }
    }

    private static async Task TryAsync(string part, BenchmarkReport figures, Func<Task> run)
    {
        try
        {
            await run();
        }
        catch (Exception broken) when (broken is TimeoutException or InvalidOperationException or SwarmException
            or IOException or HttpRequestException or NatsException)
        {
            figures.ReportFailure(part, broken.Message);
        }
    }

    private static async Task CompareAsync(
        bool isReplicated, BenchmarkReport figures, CancellationToken cancellationToken)
    {
        figures.WriteLine(
            $"4 daemons with {(isReplicated ? "three brokers" : "one broker")}, in turn with etcd and JetStream, "
            + "three nodes each");
        await using Rival etcd = await Rival.StartAsync(new EtcdRival(), cancellationToken);
        await using BenchBrokers quick = await BenchBrokers.StartAsync(isDurable: false);
        await using Rival jetStream = await Rival.StartAsync(new JetStreamRival(quick.Servers), cancellationToken);
        await using BenchBrokers brokers = await BenchBrokers.StartAsync(isDurable: true);
        await using Rival durable = await Rival.StartAsync(new JetStreamRival(brokers.Servers), cancellationToken);
        await using BenchSwarm swarm =
            await BenchSwarm.StartAsync(4, cancellationToken, isReplicated ? brokers.Settings : []);
        (string Name, Rival Rival, List<double> Millis)[] rivals =
        [
            ("etcd3", etcd, []), ("jetstream3", jetStream, []), ("jetstream3.durable", durable, []),
        ];
        string name = isReplicated ? "selection.replicated4" : "selection.daemons4";
        List<(double Selected, double Told)> ours = [];
        await WarmAsync(name, swarm, figures, cancellationToken);
        foreach ((_, Rival rival, _) in rivals)
        {
            await rival.CreateAsync(WarmRival, cancellationToken);
        }

        for (int leg = 0; leg < Legs; leg++)
        {
            foreach ((_, Rival rival, List<double> millis) in rivals)
            {
                millis.AddRange(await rival.CreateAsync(Each, cancellationToken));
            }

            ours.AddRange(await SelectAsync(swarm, Each, cancellationToken));
        }

        AddAll(name, ours, figures);
        double selected = BenchmarkReport.Median([.. ours.Select(one => one.Selected)]);
        foreach ((string rival, _, List<double> millis) in rivals)
        {
            AddAll($"{(isReplicated ? name : "selection")}.{rival}.create", millis, figures);
            figures.Add($"{name}.of_{rival}_p50", selected / BenchmarkReport.Median(millis), $"of {rival}'s");
        }
    }

    private static async Task TenAsync(BenchmarkReport figures, CancellationToken cancellationToken)
    {
        figures.WriteLine("10 daemons");
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(10, cancellationToken);
        await WarmAsync("selection.daemons10", swarm, figures, cancellationToken);
        AddAll("selection.daemons10", await SelectAsync(swarm, Legs * Each, cancellationToken), figures);
    }

    private static async Task WarmAsync(
        string name, BenchSwarm swarm, BenchmarkReport figures, CancellationToken cancellationToken)
    {
        List<(double Selected, double Told)> first = await SelectAsync(swarm, Warm, cancellationToken);
        figures.Add(
            $"{name}.first_{Each}_p50_ms", BenchmarkReport.Median([.. first.Take(Each).Select(one => one.Selected)]),
            "ms");
    }

    private static void AddAll(string name, List<(double Selected, double Told)> all, BenchmarkReport figures)
    {
        AddAll($"{name}.select", [.. all.Select(one => one.Selected)], figures);
        AddAll($"{name}.submit_assigned", [.. all.Select(one => one.Told)], figures);
    }

    private static void AddAll(string name, IReadOnlyList<double> all, BenchmarkReport figures)
    {
        figures.Add($"{name}_p50_ms", BenchmarkReport.Median(all), "ms");
        figures.Add($"{name}_p95_ms", BenchmarkReport.Quantile(all, 0.95), "ms");
    }

    // Uses log timestamps, from the submission to the assignment of the only activity. This includes the first of the
    // two durable writes.
    private static async Task<List<(double Selected, double Told)>> SelectAsync(
        BenchSwarm swarm, int count, CancellationToken cancellationToken)
    {
        List<(double Selected, double Told)> all = [];
        for (int i = 0; i < count; i++)
        {
            Campaign campaign = new("bench");
            campaign.Noop("a");
            DateTimeOffset sent = DateTimeOffset.UtcNow;
            DateTimeOffset? accepted = null;
            CampaignRun run = await campaign.DispatchAsync(swarm.Client, cancellationToken);
            await foreach (CampaignEvent change in run.Events(0, cancellationToken))
            {
                accepted ??= change.Time;
                if (change is { Activity: not null, State: ActivityState.Assigned })
                {
                    all.Add(((change.Time - accepted.Value).TotalMilliseconds, (change.Time - sent).TotalMilliseconds));
                }
            }
        }

        return all;
    }
}
