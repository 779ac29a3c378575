using Microsoft.Extensions.Logging;
using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging;
using Swarm.Agent.Staging.Reuse;
using Swarm.Agent.Storage.Content;
using Swarm.Core;
using Swarm.Core.Messages;

namespace Swarm.Agent.Control.Data;

/// <summary>Decides when to remove empty folders, to apply the retention and to collect garbage.</summary>
internal sealed class Housekeeper(
    ICoreReader reader,
    ReadBarrier barrier,
    LogWriter log,
    RetentionHold hold,
    DiskContentStore store,
    DataFabric fabric,
    StagingServices staging,
    DeletedCampaigns deleted,
    GarbageCollector collector,
    TimeProvider time,
    ILogger<Housekeeper> logger)
{
    // A collection may read the whole archive, so the pause after it is this many times as long.
    private const int PauseFactor = 100;

    // Most failures are an election at the broker, so the next sweeps try again.
    private const int QuickRetries = 3;

    private static readonly TimeSpan s_period = TimeSpan.FromMinutes(1);

    // One collection then covers a series of deletions by hand.
    private static readonly TimeSpan s_delay = TimeSpan.FromMinutes(10);

    private DateTimeOffset _nextDaily = time.GetUtcNow() + s_delay;
    private DateTimeOffset _pausedUntil;
    private TimeSpan _lastDuration;
    private int _failures;

    /// <summary>Runs until it is canceled.</summary>
    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            // Until this process is a member, it may not have read the whole log.
            await reader.WaitAsync(core => core.IsWorking, Timeout.InfiniteTimeSpan, cancellationToken);
            (RetentionLimits, long) seen = await reader.QueryAsync((core, _) => Progress(core), cancellationToken);

            // The log tells the owners of earlier files only until it forgets their campaigns.
            await TryAsync(fabric.EarlierOwners.RecordAsync, cancellationToken);
            await TryAsync(staging.EarlierModes.CloseAllAsync, cancellationToken);
            await TryAsync(SweepAsync, cancellationToken);
            await reader.WaitAsync(core => Progress(core) != seen, s_period, cancellationToken);
        }
    }

    /// <summary>Does what is due now.</summary>
    internal async Task SweepAsync(CancellationToken cancellationToken)
    {
        staging.Leftovers.Sweep();
        staging.Resumable.Sweep();
        while (await reader.QueryAsync((core, _) => IsRetentionDue(core), cancellationToken)
            && !await hold.IsActiveAsync(cancellationToken)
            && await log.WriteAsync(new LogEntry.RetentionDue(), s_period, cancellationToken) is WriteOutcome.Applied)
        {
            await deleted.WhenRemovedAsync(cancellationToken);
        }

        await store.Folders.Working.RemoveEmptyAsync(ids => reader.QueryAsync(
            (core, _) => Array.FindAll(ids, id => core.Queries.HeaderOf(id)?.State.IsFinal() != false),
            cancellationToken));
        (bool collects, bool isOn) = await reader.QueryAsync(
            (core, _) => (core.IsWorking, core.Queries.Retention.Limits.IsOn), cancellationToken);
        deleted.RetryLists();
        await deleted.WhenRemovedAsync(cancellationToken);
        DateTimeOffset now = time.GetUtcNow();
        if (collects && now >= _pausedUntil
            && (now >= _nextDaily || deleted.HasListBefore(isOn ? DateTimeOffset.MaxValue : now - s_delay)))
        {
            await CollectAsync(cancellationToken);
        }
    }

    private async Task TryAsync(Func<CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        try
        {
            await work(cancellationToken);
        }
        catch (Exception e) when (e is SwarmException or FormatException or IOException or UnauthorizedAccessException)
        {
            Log.HousekeepingFailed(logger, e.Message);
        }
    }

    private async Task CollectAsync(CancellationToken cancellationToken)
    {
        // This pause stays if the collection fails.
        _pausedUntil = ++_failures > QuickRetries ? time.GetUtcNow() + s_delay : default;
        await barrier.WaitAsync("", cancellationToken);
        long began = time.GetTimestamp();
        (long files, long bytes) = await collector.CollectUnattendedAsync(cancellationToken);
        if (files > 0)
        {
            Log.GarbageCollected(logger, files, bytes);
        }

        if (time.GetUtcNow() >= _nextDaily)
        {
            _nextDaily = time.GetUtcNow().AddDays(1);
            ResultCache.RemoveOld(store.Folders, time);
        }

        // A single slow collection may only have waited for the broker.
        TimeSpan duration = time.GetElapsedTime(began);
        TimeSpan pause = PauseFactor * new[] { duration, _lastDuration }.Min();
        (_pausedUntil, _lastDuration, _failures) = (new[] { time.GetUtcNow() + pause, _nextDaily }.Min(), duration, 0);
    }

    private (RetentionLimits Limits, long Deleted) Progress(AgentCore core) =>
        core.Queries.Retention.Limits is { IsOn: true } limits ? (limits, deleted.Count) : default;

    // Any member may append the entry. One is enough.
    private bool IsRetentionDue(AgentCore core) =>
        core.Queries.View.Members is [var first, ..] && first.Key == core.Self
        && core.Queries.Retention
            .FindExpired(core.Queries.Retention.Limits, time.GetUtcNow().ToUnixTimeMilliseconds() * 1000).Any();
}
