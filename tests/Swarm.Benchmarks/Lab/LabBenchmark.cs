using System.Diagnostics;
using Swarm.Agent.Configuration;
using Swarm.Benchmarks.Activities;
using Swarm.Core.Topology;
using Swarm.Model;
using Swarm.Sdk.Views;

namespace Swarm.Benchmarks.Lab;

/// <summary>
/// Measures real agents at 17 emulated sites on three continents: ring agreement, gossip time against the latency
/// bound, and the removal of crashed agents.
/// </summary>
internal static class LabBenchmark
{
    // The log event ids of a sent and a received data query.
    private const int QuerySent = 1608;
    private const int QueryReceived = 1609;

    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_rest = TimeSpan.FromSeconds(20);

    // A new process spends this long in the JIT, and thirty of them saturate all cores.
    private static readonly TimeSpan s_settling = TimeSpan.FromSeconds(30);

    internal static async Task RunAsync(
        Func<string, bool> isWanted, int agents, BenchmarkReport figures, CancellationToken ct)
    {
        if (isWanted("join"))
        {
            await JoinAtOnce.RunAsync(agents, figures, ct);
        }

        if (isWanted("kill"))
        {
            await QuarterKilled.RunAsync(agents, figures, ct);
        }

        if (isWanted("sites"))
        {
            await AtSitesAsync(agents, figures, ct);
        }
    }

    private static async Task AtSitesAsync(int agents, BenchmarkReport figures, CancellationToken ct)
    {
        string sites = Path.GetFullPath("docs/seventeen-sites.csv");
        long began = Stopwatch.GetTimestamp();
        await using LabSwarm lab = await LabSwarm.StartAsync(sites, agents, ct);
        figures.WriteLine($"{agents} daemons at {Math.Min(agents, 17)} sites");
        figures.Add("lab.start_s", Stopwatch.GetElapsedTime(began).TotalSeconds, "s until all are members");
        OverlayReport rings = await AgreeAsync(lab, ct);
        figures.Add("lab.agree_s", Stopwatch.GetElapsedTime(began).TotalSeconds, "s until all use the same rings");
        await Task.Delay(s_settling, ct);
        await RestAsync(lab, figures, ct);
        await MeasureGossipAsync(lab, TrueGraph(LabSites.Read(sites), rings), rings, figures, ct);
        LabFaults faults = new(lab, figures);
        await faults.RunAsync(ct);
        await faults.WhenOutAsync("crash", faults.Chosen, () => Kill(lab, faults.Chosen), ct);
    }

    private static async Task<OverlayReport> AgreeAsync(LabSwarm lab, CancellationToken ct)
    {
        OverlayReport[] seen = [];
        await WhenAsync("the agents use the same rings", async () =>
        {
            seen = await Task.WhenAll(lab.Agents.Select(agent => lab.ClientOf(agent).OverlayAsync(false, ct)));
            return seen.All(one => one.Generation > 0 && one.Members.Count == lab.Agents.Count
                && one.Fingerprint == seen[0].Fingerprint);
        }, ct);
        return seen[0];
    }

    private static async Task RestAsync(LabSwarm lab, BenchmarkReport figures, CancellationToken ct)
    {
        int[] pids = [.. lab.Agents.Select(lab.PidOf)];
        IReadOnlyDictionary<int, long> sent = await LabSwarm.SentAsync(ct);
        double cpu = ProcessTimes.CpuSeconds(pids);
        long began = Stopwatch.GetTimestamp();
        await Task.Delay(s_rest, ct);
        IReadOnlyDictionary<int, long> sentLater = await LabSwarm.SentAsync(ct);
        double seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        double[] rates = [.. pids.Select(pid => (sentLater[pid] - sent[pid]) / seconds)];
        figures.Add("lab.rest.bytes_per_second", BenchmarkReport.Median(rates), "bytes/s that an agent sends over TCP");
        figures.Add("lab.rest.bytes_per_second_most", rates.Max(), "bytes/s, the agent with the broker perhaps");
        figures.Add("lab.rest.cpu_percent", 100 * (ProcessTimes.CpuSeconds(pids) - cpu) / seconds / pids.Length,
            "% of a core per agent");
        figures.Add("lab.rest.memory_mb", pids.Average(pid => ProcessTimes.MemoryBytes(pid, "VmRSS")) / 1e6,
            "MB per agent");
    }

    // A query for data that no agent has is gossiped to all. Each agent's first receipt counts.
    private static async Task MeasureGossipAsync(
        LabSwarm lab, OverlayGraph graph, OverlayReport rings, BenchmarkReport figures, CancellationToken ct)
    {
        List<double> ratios = [];
        List<double> toDiameter = [];
        int diameter = graph.Diameter().Latency;
        List<double> late = [];
        foreach (string origin in lab.Agents.Where((_, i) => i % 3 == 0))
        {
            Digest nothing = Digest.Of(Guid.NewGuid().ToByteArray());
            try
            {
                await lab.ClientOf(origin).LocateAsync($"{nothing}", ct);
            }
            catch (SwarmException)
            {
                // Expected: no agent has it.
            }

            DateTime sent = First(lab, origin, QuerySent, nothing)!.Value;
            int[] distances = graph.DistancesFrom(rings.Members.ToList().IndexOf(origin));
            double longest = 0;
            foreach ((string agent, int distance) in rings.Members.Zip(distances).Where(one => one.First != origin))
            {
                double took = First(lab, agent, QueryReceived, nothing) is { } received
                    ? (received - sent).TotalMilliseconds : double.PositiveInfinity;
                longest = Math.Max(longest, took);
                late.Add(took - (distance / 1000.0));
            }

            ratios.Add(longest * 1000 / distances.Max());
            toDiameter.Add(longest * 1000 / diameter);
        }

        figures.Add("lab.news.diameter_ms", diameter / 1000.0, "ms, the rings' diameter as computed");
        figures.Add("lab.news.to_diameter", BenchmarkReport.Median(toDiameter),
            "of the diameter until all received it, the median");
        figures.Add("lab.news.to_diameter_most", toDiameter.Max(), "of it at most");
        figures.Add("lab.news.ratio", BenchmarkReport.Median(ratios), "of the longest computed path, the median");
        figures.Add("lab.news.ratio_most", ratios.Max(), "of it at most");
        figures.Add("lab.news.late_ms", BenchmarkReport.Median(late), "ms later than computed, the median");
    }

    private static void Kill(LabSwarm lab, IReadOnlyList<string> victims)
    {
        foreach (string agent in victims)
        {
            using Process process = Process.GetProcessById(lab.PidOf(agent));
            process.Kill();
        }
    }

    private static DateTime? First(LabSwarm lab, string agent, int kind, Digest what) =>
        lab.LogOf(agent, kind).Where(line => line.Text.Contains($"{what}")).Select(line => (DateTime?)line.At).Min();

    // The rings with the emulated latencies, not the measured ones.
    private static OverlayGraph TrueGraph(LabSites sites, OverlayReport rings)
    {
        List<string> members = [.. rings.Members];
        int[] places = [.. members.Select(sites.SiteOf)];
        LatencyMatrix latencies = new(
            members.Count, (a, b) => Math.Max(1, (int)sites.Between(places[a], places[b]).TotalMicroseconds));
        int[][] orders = [.. rings.Rings.Select(ring => ring.Members.Select(name => members.IndexOf(name)).ToArray())];
        return new RingSet(orders).ToGraph(latencies);
    }

    private static async Task WhenAsync(string what, Func<Task<bool>> condition, CancellationToken ct)
    {
        long began = Stopwatch.GetTimestamp();
        while (!await condition())
        {
            if (Stopwatch.GetElapsedTime(began) > s_timeout)
            {
                throw new TimeoutException($"not within {s_timeout.TotalMinutes} minutes: {what}");
            }

            await Task.Delay(s_pollInterval, ct);
        }
    }
}
