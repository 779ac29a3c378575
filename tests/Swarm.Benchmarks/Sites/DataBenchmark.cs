using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Swarm.Benchmarks.Activities;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Activity = Swarm.Sdk.Activity;

namespace Swarm.Benchmarks.Sites;

/// <summary>
/// Transfers between two real daemons over mutual TLS, compared in the same run with the machine's limits and with
/// rsync over ssh.
/// </summary>
internal static class DataBenchmark
{
    private const long LongBytes = 4L << 30;
    private const int SmallFiles = 10_000;
    private const int SmallBytes = 4096;
    private const int Rounds = 3;

    /// <summary>One file of 4 GiB: sent, hashed and written.</summary>
    internal static async Task OneLongFileAsync(BenchmarkReport figures, CancellationToken ct)
    {
        figures.WriteLine("4 GiB from one daemon to another");
        double hash = HashBytesPerSecond();
        double tcp = await TcpBytesPerSecondAsync(ct);
        figures.Add("transfer.sha256_mb_s", hash / 1e6, "MB/s, SHA-256 in memory, one core");
        figures.Add("transfer.tcp_mb_s", tcp / 1e6, "MB/s, loopback TCP");
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(2, ct);
        string line = $"head -c {LongBytes} /dev/urandom > big";
        (CampaignRun run, _) = await MoveAsync(swarm, line, "big", ct);
        using SwarmClient reader = swarm.ConnectTo(1);
        LinkTraffic received = (await reader.TransfersAsync(run.Id, ct))[0];
        double native = received.Bytes / received.Busy.TotalSeconds;
        figures.Add("transfer.native_mb_s", native / 1e6, "MB/s, received, verified and written");
        figures.Add("transfer.native_against_machine", native / Math.Min(hash, tcp),
            "of the lower of the two (aim: 0.5)");
        string made = Path.Combine(swarm.RootOf(0), "campaigns", run.Id, "make", "big");
        double rsync = LongBytes / await RsyncOverSsh.SecondsAsync(made, "sha256sum", ct);
        figures.Add("transfer.rsync_mb_s", rsync / 1e6, "MB/s, rsync over ssh, then sha256sum");
        figures.Add("transfer.native_against_rsync", native / rsync, "(aim: 2)");
    }

    /// <summary>10,000 files of 4 KiB: sent, verified and put into a working directory.</summary>
    internal static async Task ManySmallFilesAsync(BenchmarkReport figures, CancellationToken ct)
    {
        figures.WriteLine($"{SmallFiles:N0} files of {SmallBytes} bytes from one daemon to another");
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(2, ct);
        string line = $"mkdir d; head -c {SmallFiles * SmallBytes} /dev/urandom | split -b {SmallBytes} -a 4 - d/f";
        List<double> ours = [];
        List<double> theirs = [];
        for (int round = 0; round < Rounds; round++)
        {
            (CampaignRun run, TimeSpan staging) = await MoveAsync(swarm, line, "d", ct);
            ours.Add(staging.TotalSeconds);
            string made = Path.Combine(swarm.RootOf(0), "campaigns", run.Id, "make", "d");
            theirs.Add(await RsyncOverSsh.SecondsAsync(made, "true", ct));
        }

        figures.Add("files.native_per_s", SmallFiles / BenchmarkReport.Median(ours), "files/s, with digests");
        figures.Add(
            "files.rsync_per_s", SmallFiles / BenchmarkReport.Median(theirs), "files/s, rsync over ssh, without");
        figures.Add(
            "files.native_against_rsync", BenchmarkReport.Median(theirs) / BenchmarkReport.Median(ours), "(aim: 0.7)");
    }

    private static async Task<(CampaignRun Run, TimeSpan Staging)> MoveAsync(
        BenchSwarm swarm, string line, string output, CancellationToken ct)
    {
        Campaign campaign = new("data");
        Activity make = campaign.Step("make").Bash(line).Writes(output).On("a0");
        campaign.Noop("use").Reads(make.Output).On("a1");
        CampaignRun run = await campaign.DispatchAsync(swarm.Client, ct);
        if (!(await run.Completion.WaitAsync(ct)).Succeeded)
        {
            throw new InvalidOperationException("the transfer failed");
        }

        CampaignReport report = await swarm.Client.ShowCampaignAsync(run.Id, cancellationToken: ct);
        return (run, report.Activities.Single(activity => activity.Name == "use").Staging);
    }

    internal static double HashBytesPerSecond()
    {
        byte[] chunk = new byte[1 << 20];
        using DigestBuilder hash = new();
        long start = Stopwatch.GetTimestamp();
        for (int i = 0; i < 1024; i++)
        {
            hash.Append(chunk);
        }

        hash.Finish();
        return chunk.Length * 1024.0 / Stopwatch.GetElapsedTime(start).TotalSeconds;
    }

    private static async Task<double> TcpBytesPerSecondAsync(CancellationToken ct)
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        using Socket sender = new(SocketType.Stream, ProtocolType.Tcp);
        await sender.ConnectAsync(listener.LocalEndpoint, ct);
        using Socket receiver = await listener.AcceptSocketAsync(ct);
        long start = Stopwatch.GetTimestamp();
        Task sending = SendAsync(sender, LongBytes, ct);
        byte[] chunk = new byte[256 * 1024];
        long received = 0;
        while (received < LongBytes)
        {
            received += await receiver.ReceiveAsync(chunk, ct);
        }

        await sending;
        return received / Stopwatch.GetElapsedTime(start).TotalSeconds;
    }

    private static async Task SendAsync(Socket sender, long sizeBytes, CancellationToken ct)
    {
        byte[] chunk = new byte[256 * 1024];
        for (long sent = 0; sent < sizeBytes;)
        {
            sent += await sender.SendAsync(chunk.AsMemory(0, (int)Math.Min(chunk.Length, sizeBytes - sent)), ct);
        }
    }
}
