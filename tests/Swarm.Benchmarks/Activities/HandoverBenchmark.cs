using System.Diagnostics;
using System.Globalization;
using Swarm.Benchmarks.Sites;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Activity = Swarm.Sdk.Activity;

namespace Swarm.Benchmarks.Activities;

/// <summary>How soon a program on one agent can read 1 GiB that a program on another has written.</summary>
internal static class HandoverBenchmark
{
    private const long SizeBytes = 1L << 30;
    private const int Rounds = 3;

    internal static async Task RunAsync(BenchmarkReport figures, CancellationToken ct)
    {
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(2, ct);
        figures.WriteLine("1 GiB from one agent to another");
        double hashSeconds = SizeBytes / DataBenchmark.HashBytesPerSecond();
        figures.Add("data.sha256_mb_s", SizeBytes / hashSeconds / 1e6, "MB/s, in memory, on one core");
        double writeSeconds = WriteSeconds(swarm.Folder);
        figures.Add("data.write_against_sha256", hashSeconds / writeSeconds, "of its speed: a new file");
        List<double> transfers = [];
        foreach ((string name, bool isReadOnly) in new[] { ("reader", false), ("read_only_reader", true) })
        {
            List<double> gaps = [];
            for (int round = 0; round < Rounds; round++)
            {
                (double transfer, double gap) = await HandOverAsync(swarm, isReadOnly, ct);
                transfers.Add(transfer);
                gaps.Add(gap);
            }

            double ratio = BenchmarkReport.Median(gaps) / hashSeconds;
            figures.Add($"data.{name}_starts", ratio, "x the time of hashing, after the writer's end");
            figures.Add($"data.{name}_starts_against_write", ratio * hashSeconds / writeSeconds, "x that of writing");
        }

        figures.Add("data.transfer_against_sha256", hashSeconds / BenchmarkReport.Median(transfers), "of its speed");
    }

    // The receiver cannot be faster than one write of the content to the page cache.
    private static double WriteSeconds(string folder)
    {
        byte[] chunk = new byte[1 << 20];
        using FileStream file = File.Create(Path.Combine(folder, "written"), 0, FileOptions.DeleteOnClose);
        long start = Stopwatch.GetTimestamp();
        while (file.Position < SizeBytes)
        {
            file.Write(chunk);
        }

        return Stopwatch.GetElapsedTime(start).TotalSeconds;
    }

    private static async Task<(double Transfer, double Gap)> HandOverAsync(
        BenchSwarm swarm, bool isReadOnly, CancellationToken ct)
    {
        Campaign campaign = new("handover");
        Activity write = campaign
            .Step("write").Bash($"{{ date +%N; head -c {SizeBytes} /dev/zero; }} > big; date +%s.%N > at")
            .Writes("big", "at").On("a0");
        Input big = write.Output["big"];
        campaign.Step("read").Bash("date +%s.%N > at").Reads(isReadOnly ? big.ReadOnly() : big).Writes("at").On("a1");
        CampaignRun run = await campaign.DispatchAsync(swarm.Client, ct);
        await BenchSwarm.RequireSuccessAsync(run, ct);

        using SwarmClient reader = swarm.ConnectTo(1);
        LinkTraffic received = (await reader.TransfersAsync(run.Id, ct))[0];
        double gap = await TimeOfAsync("read") - await TimeOfAsync("write");
        await swarm.Client.DeleteCampaignAsync(run.Id, cancellationToken: ct);
        await swarm.Client.CollectGarbageAsync(cancellationToken: ct);
        return (received.Busy.TotalSeconds, gap);

        async Task<double> TimeOfAsync(string activity)
        {
            string file = (await run[activity].Output["at"].SaveAsAsync(Path.Combine(swarm.Folder, "at"), ct))[0];
            return double.Parse(await File.ReadAllTextAsync(file, ct), CultureInfo.InvariantCulture);
        }
    }
}
