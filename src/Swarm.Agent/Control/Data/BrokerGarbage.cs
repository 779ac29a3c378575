using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog;
using Swarm.Agent.EventLog.Broker;
using Swarm.Agent.Platform;
using Swarm.Agent.Replication;
using Swarm.Agent.Runtime;
using Swarm.Core.Messages;

namespace Swarm.Agent.Control.Data;

/// <summary>
/// Finds the uploads of submissions in progress, and removes bundled files from the broker if this agent may.
/// </summary>
/// <remarks>Every method throws <c>NatsException</c> if the broker refuses or does not reply.</remarks>
internal sealed class BrokerGarbage(
    AgentOptions options, JetStreamEventLog log, LogHosting hosting, ICoreReader reader, LogWriter writer)
{
    private const int BatchSize = 64;

    // A backup or a trim of the log may be running.
    private static readonly TimeSpan s_maxWait = TimeSpan.FromSeconds(30);

    /// <summary>Reads the leases. A caller reads the log's references afterwards, so that none falls between.</summary>
    /// <param name="keepsPut">Whether an upload without a campaign counts as in progress however old it is.</param>
    /// <param name="cancellationToken">Cancels the reading.</param>
    internal Task<Uploads> ReadUploadsAsync(bool keepsPut, CancellationToken cancellationToken) =>
        ReadAsync(withPuts: true, keepsPut, cancellationToken);

    /// <summary>The same for the removal of an upload, which only a campaign's dispatch prevents.</summary>
    internal Task<Uploads> ReadDispatchesAsync(CancellationToken cancellationToken) =>
        ReadAsync(withPuts: false, keepsPut: false, cancellationToken);

    /// <summary>Removes blobs and the leases that have ended. Only one agent of a swarm does.</summary>
    /// <param name="garbage">The content that nothing refers to.</param>
    /// <param name="uploads">The leases as they were before that was determined.</param>
    /// <param name="isDryRun">Whether to count only.</param>
    /// <param name="cancellationToken">Ends the removal between two batches.</param>
    /// <exception cref="SwarmException">Other maintenance of the log does not end in time.</exception>
    internal async Task<(long Files, long Bytes)> RemoveAsync(
        IReadOnlySet<Digest> garbage, Uploads uploads, bool isDryRun, CancellationToken cancellationToken)
    {
        if (!isDryRun && garbage.Count > 0)
        {
            RemoveStaleStore();
        }

        if (hosting.AdminOf(log) is not { } admin || !await IsInChargeAsync(cancellationToken))
        {
            return (0, 0);
        }

        if (!await hosting.Maintenance.WaitAsync(s_maxWait, cancellationToken))
        {
            throw new SwarmException(
                ErrorCode.BrokerRefused, "a backup, restore, replication or trim is running: try again later");
        }

        try
        {
            (long Files, long Bytes) total = (0, 0);
            foreach (Digest[] batch in garbage.Chunk(BatchSize))
            {
                (long files, long bytes) = await log.Blobs.RemoveAsync(
                    batch, isDryRun ? null : EraseAsync, hidden => FindLeasedAsync(hidden, uploads), cancellationToken);
                total = (total.Files + files, total.Bytes + bytes);
            }

            // The lease of a trigger's files is what finds them once the trigger is removed.
            IEnumerable<UploadLease> ended =
                uploads.Abandoned.Where(lease => lease.Value.All(garbage.Contains)).Select(lease => lease.Key);
            foreach (UploadLease lease in isDryRun ? [] : uploads.Accepted.Concat(ended))
            {
                cancellationToken.ThrowIfCancellationRequested();
                await admin.PurgeSubjectAsync(log.Subjects.BlobStream, lease.Subject, CancellationToken.None);
            }

            // The standby replaces its backup, which still has the blobs, only when the log has grown.
            if (!isDryRun && total.Files > 0)
            {
                LogEntry noOp = await reader.QueryAsync(
                    (core, _) => new LogEntry.Running(core.Self, []), cancellationToken);
                await writer.WriteAsync(noOp, s_maxWait, cancellationToken);
            }

            return total;
        }
        finally
        {
            hosting.Maintenance.Release();
        }

        Task EraseAsync(string subject) =>
            admin.EraseSubjectAsync(log.Subjects.BlobStream, subject, CancellationToken.None);
    }

    private async Task<Uploads> ReadAsync(bool withPuts, bool keepsPut, CancellationToken cancellationToken)
    {
        UploadLease[] leases = await log.Leases.ListAsync(cancellationToken);
        Uploads uploads = new(await reader.QueryAsync(
            (core, _) => leases.Where(lease => lease.Campaign is { } id && core.Queries.HeaderOf(id) is not null)
                .ToHashSet(),
            cancellationToken))
        {
            IsComplete = leases.Length < UploadLeases.MaxListed,
            HasPuts = withPuts,
        };
        foreach (UploadLease lease in leases.Where(uploads.Counts))
        {
            (HashSet<Digest> digests, bool isExpired) = await log.Leases.ReadAsync(lease, cancellationToken);
            if (!isExpired || (keepsPut && lease.Campaign is null))
            {
                uploads.InProgress.UnionWith(digests);
            }
            else
            {
                // What was put without a campaign stays at the broker, unless a deleted campaign bundled it.
                uploads.Abandoned[lease] = lease.Campaign is null ? [] : digests;
            }
        }

        return uploads;
    }

    // After a replication, the single broker's store and its backup are never read, but would keep the garbage.
    private void RemoveStaleStore()
    {
        if (hosting is { HasMovedLog: true, Standalone: null, Replica.IsOpen: true })
        {
            BrokerFiles files = new(options.State);
            FolderRemoval.Remove(files.Store);
            File.Delete(Path.Combine(files.Folder, "before-replication.tar"));
        }
    }

    // The host of the broker, the leader of its replicas, or for an external one the first member.
    private async Task<bool> IsInChargeAsync(CancellationToken cancellationToken)
    {
        bool isChosen = hosting.Replica is { IsOpen: true }
            ? (await log.DescribeAsync(cancellationToken))?.Leader == options.Name
            : hosting.Standalone is not null || await reader.QueryAsync(
                (core, _) => core.Queries.View.Members is [var first, ..] && first.Key == core.Self, cancellationToken);
        return isChosen && await log.AllowsPurgeAsync(cancellationToken);
    }

    // A campaign that was accepted meanwhile counts too, because the references were read before.
    private async Task<HashSet<Digest>> FindLeasedAsync(IEnumerable<Digest> digests, Uploads before)
    {
        HashSet<Digest> leased = [];
        foreach (UploadLease lease in (await log.Leases.ListAsync(CancellationToken.None)).Where(before.Counts))
        {
            (HashSet<Digest> uploaded, bool isExpired) = await log.Leases.ReadAsync(lease, CancellationToken.None);
            leased.UnionWith(isExpired ? [] : digests.Where(uploaded.Contains));
        }

        return leased;
    }

    /// <summary>The leases at one moment.</summary>
    /// <param name="Accepted">Those whose campaigns are in the log, which now governs their content.</param>
    internal sealed record Uploads(HashSet<UploadLease> Accepted)
    {
        /// <summary>The content that a submission may be about to refer to.</summary>
        internal HashSet<Digest> InProgress { get; } = [];

        /// <summary>The expired leases, each with the content that was meant for a campaign.</summary>
        internal Dictionary<UploadLease, HashSet<Digest>> Abandoned { get; } = [];

        /// <summary>Whether the broker could list all leases.</summary>
        internal bool IsComplete { get; init; }

        /// <summary>Whether the leases without a campaign were read too.</summary>
        internal bool HasPuts { get; init; }

        /// <summary>Whether a lease can protect its content.</summary>
        internal bool Counts(UploadLease lease) => !Accepted.Contains(lease) && (HasPuts || lease.Campaign is not null);
    }
}
