using Microsoft.Extensions.Logging;
using Swarm.Agent.EventLog;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Replication;
using Swarm.Protocol;

namespace Swarm.Agent.Snapshots;

/// <summary>
/// Trims the log below a stable snapshot that is older than <c>pool.retention</c>, and removes the parts that only
/// earlier snapshots used. The newest snapshot is never the first entry, so that there is one to fall back on.
/// </summary>
internal sealed class LogTrimmer(
    JetStreamEventLog log,
    LogHosting hosting,
    StableSnapshots stable,
    SnapshotLoader loader,
    TimeProvider time,
    ILogger<LogTrimmer> logger)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_retryDelay = TimeSpan.FromMinutes(10);

    /// <summary>Runs until it is canceled.</summary>
    internal async Task RunAsync(TimeSpan retention, CancellationToken cancellationToken)
    {
        for (StableSnapshot? done = null; ;)
        {
            await Task.Delay(s_interval, time, cancellationToken);
            long beforeMicros = (long)((time.GetUtcNow() - DateTimeOffset.UnixEpoch) - retention).TotalMicroseconds;
            if (stable.All.SkipLast(1).LastOrDefault(one => one.BrokerMicros <= beforeMicros) is not { } target
                || target == done || hosting.AdminOf(log) is not { } admin
                || !await hosting.Maintenance.WaitAsync(0, cancellationToken))
            {
                continue;
            }

            try
            {
                done = await BrokerErrors.ExplainAsync(
                    "the broker did not do it", TrimAsync(admin, target, cancellationToken));
            }
            catch (SwarmException failure)
            {
                Log.LogNotTrimmed(logger, failure.Message);
            }
            finally
            {
                hosting.Maintenance.Release();
            }

            await Task.Delay(done == target ? TimeSpan.Zero : s_retryDelay, time, cancellationToken);
        }
    }

    private async Task<StableSnapshot> TrimAsync(
        JetStreamAdmin admin, StableSnapshot target, CancellationToken cancellationToken)
    {
        // Another replica may have trimmed further, or a backup may have replaced the log.
        if (await loader.FindRequestAsync(target.Sequence, cancellationToken) != target.BrokerMicros)
        {
            return target;
        }

        if (!await log.AllowsPurgeAsync(cancellationToken))
        {
            throw new SwarmException(
                ErrorCode.BrokerRefused,
                "its streams were created with deny_purge; see \"Trim the log\" in docs/reference/broker.md");
        }

        HashSet<Digest> needed = await FindPartsAsync(target, cancellationToken) ?? throw new SwarmException(
            ErrorCode.ChecksumMismatch,
            $"the snapshot at entry {target.Sequence} is damaged; a later one will be used");
        await admin.PurgeBelowAsync(log.Subjects.Stream, target.Sequence, cancellationToken);
        string[] superseded = await log.StateBlobs.FindSupersededAsync(target.Sequence, needed, cancellationToken);
        foreach (string subject in superseded)
        {
            await admin.EraseSubjectAsync(log.Subjects.BlobStream, subject, cancellationToken);
        }

        Log.LogTrimmed(logger, target.Sequence);
        return target;
    }

    // Null unless an agent could start from the snapshot.
    private async Task<HashSet<Digest>?> FindPartsAsync(StableSnapshot target, CancellationToken cancellationToken)
    {
        if (await loader.ReadRootAsync(target.Digest, cancellationToken) is not { } root)
        {
            return null;
        }

        foreach (Digest page in root.Catalog.Select(ModelCodec.Decode))
        {
            if (await log.StateBlobs.GetAsync(page, cancellationToken) is null)
            {
                return null;
            }
        }

        return
            [.. root.Packs.Select(pack => pack.Digest).Concat(root.Catalog).Select(ModelCodec.Decode), target.Digest];
    }
}
