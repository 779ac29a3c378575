using System.Diagnostics;
using Swarm.Benchmarks.Activities;

namespace Swarm.Benchmarks.Distance;

/// <summary>
/// The rate of each bulk path at round trips of 0 and 100 ms, beside a plain TCP stream. The switch delays frames, so
/// the kernel's TCP sees the distance too. A rate is taken there, between 10 % and 90 % of the bytes.
/// </summary>
internal static class DistanceBenchmark
{
    private const int FarMillis = 100;

    internal static async Task RunAsync(Func<string, bool> isWanted, BenchmarkReport figures, CancellationToken ct)
    {
        if (NamespaceHosts.GetRefusalReason() is { } reason)
        {
            figures.ReportFailure("distance", reason);
            return;
        }

        BenchmarkParts parts = new(name => name == BulkPath.Tcp.Name || isWanted(name), figures);
        Dictionary<BulkPath, double> near = await MeasureAllAsync(0, parts, figures, ct);
        Dictionary<BulkPath, double> far = await MeasureAllAsync(FarMillis, parts, figures, ct);
        figures.WriteLine($"at {FarMillis} ms, relative to the lower of plain TCP and the same path without delay");
        foreach (BulkPath path in far.ContainsKey(BulkPath.Tcp) ? far.Keys.Intersect(near.Keys) : [])
        {
            figures.Add($"{path.Name}.ratio", far[path] / Math.Min(near[path], far[BulkPath.Tcp]), "(aim: 0.7)");
        }
    }

    private static async Task<Dictionary<BulkPath, double>> MeasureAllAsync(
        int millis, BenchmarkParts parts, BenchmarkReport figures, CancellationToken ct)
    {
        figures.WriteLine($"a round trip of {millis} ms");
        await using NamespaceHosts hosts = await NamespaceHosts.CreateAsync(DistantSwarm.Names, seed: 1);
        await using DistantSwarm swarm = new(hosts);
        await swarm.StartAsync(TimeSpan.FromMilliseconds(millis));
        Dictionary<BulkPath, double> rates = [];
        foreach (BulkPath path in BulkPath.All)
        {
            await parts.RunAsync(path.Name, async () =>
            {
                await swarm.RequireAsync(path.DistantHost);
                (rates[path], long sender, long receiver) = await MeasureAsync(swarm, path, ct);
                string name = $"{path.Name}.{millis}ms";
                figures.Add(
                    $"{name}.mb_s", rates[path] / 1e6, $"MB/s; peaks of {sender >> 20} and {receiver >> 20} MiB");
                figures.Record($"{name}.sender_mib", sender >> 20);
                figures.Record($"{name}.receiver_mib", receiver >> 20);
            });
        }

        return rates;
    }

    private static async Task<(double BytesPerSecond, long SenderBytes, long ReceiverBytes)> MeasureAsync(
        DistantSwarm swarm, BulkPath path, CancellationToken ct)
    {
        long Carried() => swarm.BytesOf(path.DistantHost, path.DistantHost == path.To);
        long before = Carried();
        List<(long At, long Bytes)> samples = [];
        (long sender, long receiver) = (0, 0);
        Task moving = path.MoveAsync(swarm, ct);
        while (!moving.IsCompleted)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(10), ct);
            samples.Add((Stopwatch.GetTimestamp(), Carried() - before));
            sender = Math.Max(sender, swarm.ResidentBytesOf(path.From));
            receiver = Math.Max(receiver, swarm.ResidentBytesOf(path.To));
        }

        await moving;
        (long At, long Bytes) first = samples.First(sample => sample.Bytes >= 0.1 * path.Bytes);
        (long At, long Bytes) last = samples.First(sample => sample.Bytes >= 0.9 * path.Bytes && sample != first);
        return Carried() - before > 1.25 * path.Bytes
            ? throw new InvalidOperationException($"{Carried() - before} bytes were sent for {path.Bytes}")
            : ((last.Bytes - first.Bytes) / Stopwatch.GetElapsedTime(first.At, last.At).TotalSeconds, sender, receiver);
    }
}
