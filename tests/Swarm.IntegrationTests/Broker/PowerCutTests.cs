using Microsoft.Extensions.Logging.Abstractions;
using NATS.Client.Core;
using NATS.Client.JetStream;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog;
using Swarm.Agent.EventLog.Broker;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Platform;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.EventLog;
using Swarm.IntegrationTests.Support;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Broker;

/// <summary>
/// Cuts the power of the broker's disk during writes, and checks for acknowledged entries that are lost.
/// </summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class PowerCutTests
{
    private const int Cuts = 3;
    private static readonly CancellationToken None = CancellationToken.None;

    [Fact]
    public async Task No_acknowledged_entry_is_lost()
    {
        Skips.For(LoopDiskRequirements.GetSkipReason());
        await using LoopDisk disk = await LoopDisk.CreateAsync(sizeMiB: 200);
        await using StateFolder state = new(disk.Path);
        List<ulong> acknowledged = [];

        for (ulong cut = 0; cut < Cuts; cut++)
        {
            acknowledged.AddRange(await WriteUntilCutAsync(disk, state, first: 1 + (cut * 100_000), weaken: false));
            HashSet<ulong> kept = await KeptAsync(state);
            ulong[] lost = [.. acknowledged.Where(number => !kept.Contains(number))];

            Assert.NotEmpty(acknowledged);
            Assert.True(
                lost.Length == 0,
                $"cut {cut}: of {acknowledged.Count} acknowledged entries {lost.Length} are gone, "
                + $"the first is {lost.FirstOrDefault()}; {kept.Count} are there");
        }
    }

    [Fact]
    public async Task Nothing_is_lost_while_the_limits_of_its_streams_change()
    {
        Skips.For(LoopDiskRequirements.GetSkipReason());
        Assert.SkipWhen(RequiresToolAttribute.Find("nats-server") is null, "nats-server is not installed");
        await using LoopDisk disk = await LoopDisk.CreateAsync(sizeMiB: 200);
        await using StateFolder state = new(disk.Path);
        HashSet<ulong> before = [];

        for (int cut = 0; cut < Cuts; cut++)
        {
            await ChangeUntilCutAsync(disk, state, first: 1 + ((ulong)cut * 100));
            HashSet<ulong> kept = await KeptAsync(state);

            Assert.Superset(before, kept);
            Assert.Equal(100 * (cut + 1), kept.Count);
            before = kept;
        }
    }

    [Fact]
    public async Task The_harness_detects_loss_without_the_synchronous_attribute()
    {
        Skips.For(LoopDiskRequirements.GetSkipReason());
        await using LoopDisk disk = await LoopDisk.CreateAsync(sizeMiB: 200);
        await using StateFolder state = new(disk.Path);
        await using (BrokerProcess probe = await state.BrokerAsync())
        {
            BrokerAccess access = await probe.StartAsync(None);
            await probe.StopAsync(evenIfUsed: true, None);
            Assert.SkipUnless(
                access.Durability.Text.Contains("attribute", StringComparison.Ordinal),
                "this nats-server syncs by itself, and without it there is nothing to take away");
        }

        List<ulong> acknowledged = await WriteUntilCutAsync(disk, state, first: 1, weaken: true);
        HashSet<ulong> kept = await KeptAsync(state);

        Assert.NotEmpty(acknowledged);
        Assert.Contains(acknowledged, number => !kept.Contains(number));
    }

    // A sandbox started by another test holds a copy of all mounts while it runs.
    [Fact]
    public async Task The_harness_remounts_a_disk_that_a_sandbox_still_holds()
    {
        Skips.For(LoopDiskRequirements.GetSkipReason());
        await using LoopDisk disk = await LoopDisk.CreateAsync(sizeMiB: 16);
        string file = Path.Combine(disk.Path, "kept");
        await File.WriteAllTextAsync(file, "synced");
        await SystemTool.RunAsync("sync", "--file-system", file);
        await using ChildProgram sandbox =
            ChildProgram.Start(["unshare", "--mount", "sh", "-c", "echo inside; exec tail -f /dev/null"], []);
        await Until.HoldsAsync(() => sandbox.Output.Count > 0, TimeSpan.FromSeconds(30), "the sandbox is made");

        disk.CutPower();
        await disk.RestorePowerAsync();

        Assert.Equal("synced", await File.ReadAllTextAsync(file));
    }

    private static async Task<List<ulong>> WriteUntilCutAsync(
        LoopDisk disk, StateFolder state, ulong first, bool weaken)
    {
        BrokerProcess broker = await state.BrokerAsync();
        BrokerAccess access = await broker.StartAsync(None);
        int pid = broker.Pid!.Value;
        await broker.DisposeAsync();
        if (weaken)
        {
            await SystemTool.RunAsync("chattr", "-R", "-S", access.StoreFolder!);
        }

        await using JetStreamEventLog pool = NewPool(access, appendSeconds: 2);
        await pool.StartAsync(founding: true, None);
        List<ulong> acknowledged = [];
        for (int batch = 0; batch < 20; batch++)
        {
            acknowledged.AddRange(await WriteAsync(pool, first + ((ulong)batch * 32)));
        }

        // These appends are in flight during the power cut.
        Task<List<ulong>> last = WriteAsync(pool, first + 50_000);
        await Until.FrozenAsync(pid);
        disk.CutPower();
        Assert.Equal(0, Libc.Kill(pid, Libc.SignalKill));
        acknowledged.AddRange(await last);
        await Until.HoldsAsync(() => !Until.IsAlive(pid), TimeSpan.FromSeconds(10), "the broker is gone");
        await disk.RestorePowerAsync();
        return acknowledged;
    }

    private static async Task ChangeUntilCutAsync(LoopDisk disk, StateFolder state, ulong first)
    {
        BrokerProcess broker = await state.BrokerAsync();
        BrokerAccess access = await broker.StartAsync(None);
        int pid = broker.Pid!.Value;
        await broker.DisposeAsync();
        await using JetStreamEventLog pool = NewPool(access);
        await pool.StartAsync(founding: true, None);
        await using BrokerConnection connection = await BrokerClients.OpenAsync(access, StateFolder.Owner);
        LogLocation place = new(access, "s1", StateFolder.Owner);
        LogStreams streams = new(connection, new PoolOptions(), place, new LogSubjects("s1"), NullLogger.Instance);
        await streams.SetWritableAsync(true, None);
        foreach (ulong number in Enumerable.Range(0, 100).Select(i => first + (ulong)i))
        {
            Assert.IsType<AppendOutcome.Stored>(await pool.AppendAsync(TestEntries.Numbered(number), None));
        }

        using CancellationTokenSource stop = new();
        Task changing = ChangeAsync(streams, stop.Token);
        await Until.HoldsAsync(
            () => new StreamUndo(access.StoreFolder!).HasSaved("SWARM_LOG_s1"), TimeSpan.FromSeconds(10),
            "a change began");
        await Until.FrozenAsync(pid);
        disk.CutPower();
        await stop.CancelAsync();
        Assert.Equal(0, Libc.Kill(pid, Libc.SignalKill));
        await changing;
        await Until.HoldsAsync(() => !Until.IsAlive(pid), TimeSpan.FromSeconds(10), "the broker is gone");
        await disk.RestorePowerAsync();
    }

    // Ends with the log writable, read-only, or in the middle of an update.
    private static async Task ChangeAsync(LogStreams streams, CancellationToken stop)
    {
        try
        {
            for (bool open = false; true; open = !open)
            {
                await streams.SetWritableAsync(open, stop);
            }
        }
        catch (Exception e) when (e is OperationCanceledException or NatsException or SwarmException)
        {
        }
    }

    private static async Task<List<ulong>> WriteAsync(JetStreamEventLog pool, ulong first)
    {
        IEnumerable<ulong> numbers = Enumerable.Range(0, 32).Select(i => first + (ulong)i);
        List<ulong> acknowledged = [];
        foreach ((ulong number, Task<AppendOutcome> append) in numbers
            .Select(number => (number, pool.AppendAsync(TestEntries.Numbered(number), None).AsTask())).ToArray())
        {
            if (await append is AppendOutcome.Stored)
            {
                acknowledged.Add(number);
            }
        }

        return acknowledged;
    }

    private static async Task<HashSet<ulong>> KeptAsync(StateFolder state)
    {
        BrokerProcess broker = await state.BrokerAsync();
        BrokerAccess access = await broker.StartAsync(None);
        await using JetStreamEventLog pool = NewPool(access);
        HashSet<ulong> kept = [];
        try
        {
            await pool.StartAsync(founding: false, None);
            await foreach (AgentInput input in pool.ReadAsync(0, None))
            {
                if (input is AgentInput.CaughtUp)
                {
                    break;
                }

                kept.Add(TestEntries.NumberOf(input));
            }
        }
        catch (SwarmException e) when (e.Code == ErrorCode.BrokerRefused
            || e.InnerException is NatsJSApiException { Error.ErrCode: BrokerErrors.StreamNotFound })
        {
            // The stream itself did not survive: nothing is kept.
        }

        await pool.DisposeAsync();
        await broker.StopAsync(evenIfUsed: true, None);
        return kept;
    }

    private static JetStreamEventLog NewPool(BrokerAccess access, int appendSeconds = 60)
    {
        PoolOptions options = new() { AppendLimit = TimeSpan.FromSeconds(appendSeconds) };
        LogLocation place = new(access with { StoreFolder = null }, "s1", StateFolder.Owner);
        return new JetStreamEventLog(options, place, NullLoggerFactory.Instance, TimeProvider.System);
    }
}
