using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog;
using Swarm.Agent.EventLog.Broker;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Platform;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.EventLog;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Broker;

/// <summary>
/// The broker's disk fills up: appends are refused with the reason, nothing is lost, and writes resume once space is
/// freed.
/// </summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class DiskFullTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    // On a starved host, the three probes that find a hung server take 66 s.
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    [Fact]
    public async Task The_log_refuses_entries_on_a_nearly_full_disk_and_resumes_when_space_is_freed()
    {
        await using LoopDisk disk = await NewDiskAsync();
        await using StateFolder state = new(disk.Path);
        BrokerProcess broker = await state.BrokerAsync();
        BrokerAccess access = await broker.StartAsync(None);
        await using JetStreamEventLog pool = await NewPoolAsync(access);
        for (ulong number = 1; number <= 5; number++)
        {
            Assert.IsType<AppendOutcome.Stored>(await AppendAsync(pool, number));
        }

        string filler = await FillReserveAsync(disk);
        AppendOutcome refused = await AppendUntilAsync(pool, outcome => outcome is AppendOutcome.Refused);
        AppendOutcome campaign = await pool.SubmitAsync(TestEntries.Campaign("large", 4_000), None);
        File.Delete(filler);
        AppendOutcome again = await AppendUntilAsync(pool, outcome => outcome is AppendOutcome.Stored);

        AssertFull(refused);
        AssertFull(campaign);
        Assert.IsType<AppendOutcome.Stored>(again);
        Assert.Superset(new HashSet<ulong> { 1, 2, 3, 4, 5 }, await KeptAsync(pool));
        Assert.Equal(0, broker.Restarts);
    }

    [Fact]
    public async Task An_agent_that_does_not_run_the_broker_gets_the_same_refusal_and_recovers()
    {
        await using LoopDisk disk = await NewDiskAsync();
        await using StateFolder state = new(disk.Path);
        BrokerAccess access = await (await state.BrokerAsync()).StartAsync(None);
        await using JetStreamEventLog owner = await NewPoolAsync(access);
        await using JetStreamEventLog guest = await NewPoolAsync(access with { StoreFolder = null }, founding: false);
        byte[] content = new byte[1 << 20];

        string filler = await FillReserveAsync(disk);
        AppendOutcome refused = await AppendUntilAsync(guest, outcome => outcome is AppendOutcome.Refused);
        AppendOutcome campaign = await guest.SubmitAsync(TestEntries.Campaign("small", 1), None);
        SwarmException upload = await Assert.ThrowsAsync<SwarmException>(
            async () => await guest.PutAsync(Digest.Of(content), new MemoryStream(content), None));
        File.Delete(filler);
        AppendOutcome again = await AppendUntilAsync(guest, outcome => outcome is AppendOutcome.Stored);
        await guest.PutAsync(Digest.Of(content), new MemoryStream(content), None);

        AssertFull(refused);
        AssertFull(campaign);
        Assert.Equal(ErrorCode.PoolFull, upload.Code);
        Assert.Matches("once space is freed|free space on the broker's disk", upload.Message);
        Assert.IsType<AppendOutcome.Stored>(again);
    }

    [Fact]
    public async Task A_server_at_its_store_limit_refuses_all_agents()
    {
        Assert.SkipWhen(RequiresToolAttribute.Find("nats-server") is null, "nats-server is not installed");
        await using StateFolder state = new();
        BrokerProcess broker = await state.BrokerAsync(new BrokerOptions { MaxStoreBytes = 2 << 20 });
        BrokerAccess access = await broker.StartAsync(None);
        await using JetStreamEventLog owner = await NewPoolAsync(access);
        await using JetStreamEventLog guest = await NewPoolAsync(access with { StoreFolder = null }, founding: false);

        ulong next = 0;
        AppendOutcome refused;
        do
        {
            refused = await AppendAsync(guest, ++next);
        }
        while (refused is AppendOutcome.Stored && next < 100);

        AssertFull(refused);
        AssertFull(await AppendAsync(owner, 1_000));
    }

    [Fact]
    public async Task A_server_that_hangs_on_a_full_disk_is_restarted_without_loss()
    {
        await using LoopDisk disk = await NewDiskAsync();
        await using StateFolder state = new(disk.Path);
        BrokerProcess broker = await state.BrokerAsync();
        BrokerAccess access = await broker.StartAsync(None);
        await using JetStreamEventLog pool = await NewPoolAsync(access with { StoreFolder = null });
        Fill(disk, leaveMiB: 3);

        List<ulong> acknowledged = [];
        ulong next = 0;
        while (await AppendAsync(pool, ++next) is AppendOutcome.Stored)
        {
            acknowledged.Add(next);
        }

        File.Delete(Path.Combine(disk.Path, "filler"));
        AppendOutcome again = await AppendUntilAsync(pool, outcome => outcome is AppendOutcome.Stored);
        HashSet<ulong> kept = await KeptAsync(pool);

        Assert.IsType<AppendOutcome.Stored>(again);
        Assert.NotEmpty(acknowledged);
        Assert.DoesNotContain(acknowledged, number => !kept.Contains(number));
    }

    private static async Task<LoopDisk> NewDiskAsync()
    {
        Skips.For(LoopDiskRequirements.GetSkipReason());
        return await LoopDisk.CreateAsync(sizeMiB: 64);
    }

    private static void AssertFull(AppendOutcome outcome)
    {
        AppendOutcome.Refused refused = Assert.IsType<AppendOutcome.Refused>(outcome);
        Assert.Equal(ErrorCode.PoolFull, refused.Code);
        Assert.Matches("once space is freed|free space on the broker's disk", refused.Message);
    }

    private static async Task<JetStreamEventLog> NewPoolAsync(BrokerAccess access, bool founding = true)
    {
        JetStreamEventLog pool = new(
            new PoolOptions { AppendLimit = TimeSpan.FromSeconds(3) },
            new LogLocation(access, "s1", StateFolder.Owner),
            NullLoggerFactory.Instance,
            TimeProvider.System);
        await pool.StartAsync(founding, None);
        return pool;
    }

    // The first filling only makes the log release its ballast.
    private static async Task<string> FillReserveAsync(LoopDisk disk)
    {
        string filler = "";
        await Until.HoldsAsync(
            () =>
            {
                filler = Fill(disk, leaveMiB: 4);
                return LogReserve.IsSpentAt(disk.Path);
            },
            Limit,
            "the reserve is spent");
        return filler;
    }

    private static string Fill(LoopDisk disk, int leaveMiB)
    {
        string filler = Path.Combine(disk.Path, "filler");
        using FileStream file = new(filler, FileMode.Append);
        byte[] chunk = new byte[1 << 20];
        while (new DriveInfo(disk.Path).AvailableFreeSpace > (long)leaveMiB << 20)
        {
            file.Write(chunk);
            file.Flush(flushToDisk: true);
        }

        return filler;
    }

    // Each entry is large and has its number in the campaign id.
    private static ValueTask<AppendOutcome> AppendAsync(JetStreamEventLog pool, ulong number) =>
        pool.AppendAsync(
            new LogEntry.CampaignCanceled(CampaignId.Parse($"c{number}"), new string('x', 200_000)), None);

    private static async Task<AppendOutcome> AppendUntilAsync(JetStreamEventLog pool, Func<AppendOutcome, bool> enough)
    {
        long begun = TimeProvider.System.GetTimestamp();
        for (ulong number = 1_000_000; true; number++)
        {
            AppendOutcome outcome = await pool.AppendAsync(TestEntries.Numbered(number), None);
            if (enough(outcome) || TimeProvider.System.GetElapsedTime(begun) > Limit)
            {
                return outcome;
            }
        }
    }

    private static async Task<HashSet<ulong>> KeptAsync(JetStreamEventLog pool)
    {
        HashSet<ulong> kept = [];
        await foreach (AgentInput input in pool.ReadAsync(0, None))
        {
            if (input is AgentInput.CaughtUp)
            {
                break;
            }

            if (((AgentInput.LogEntryRead)input).Event is LogEntry.CampaignCanceled canceled)
            {
                kept.Add(ulong.Parse(canceled.Campaign.Text[1..]));
            }
        }

        return kept;
    }
}
