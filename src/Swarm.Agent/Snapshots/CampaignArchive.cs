using Google.Protobuf;
using Swarm.Agent.EventLog;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Snapshots;

/// <summary>
/// The archive of finished campaigns. Each snapshot adds packs of campaigns. This agent keeps a pack in memory until
/// a stable snapshot shows that it is at the broker. Thread-safe.
/// </summary>
internal sealed class CampaignArchive(JetStreamEventLog log)
{
    // Reading one campaign downloads its whole pack. A larger campaign has a pack of its own.
    private const int PackBytes = 1 << 20;

    private readonly Lock _gate = new();
    private readonly List<V1.PackReference> _packs = [];
    private readonly List<(ulong Snapshot, StateBlob Blob)> _pending = [];
    private (Digest Digest, V1.ArchivePack Pack)? _lastRead;

    /// <summary>Completes when the campaigns that have left the core are in their packs.</summary>
    internal Task Adding { get; set; } = Task.CompletedTask;

    /// <summary>The packs that may not be at the broker yet.</summary>
    internal StateBlob[] Pending
    {
        get
        {
            lock (_gate)
            {
                return [.. _pending.Select(pending => pending.Blob)];
            }
        }
    }

    /// <summary>Takes the packs of the snapshot that this agent starts from.</summary>
    internal void Load(IEnumerable<V1.PackReference> packs)
    {
        lock (_gate)
        {
            _packs.AddRange(packs);
        }
    }

    /// <summary>
    /// Replaces the packs that keep other campaigns by copies in which some locations are empty, so that a trim of the
    /// log removes the last of a deleted campaign. It waits while the broker is unavailable.
    /// </summary>
    internal async Task RewriteAsync(
        ulong snapshot, IReadOnlyList<ArchiveLocation> released, TimeProvider time, CancellationToken cancellationToken)
    {
        ILookup<V1.PackReference, ArchiveLocation> affected;
        lock (_gate)
        {
            affected = released.ToLookup(location => PackOf(location)!);
        }

        foreach (IGrouping<V1.PackReference, ArchiveLocation> gone in affected.Where(one => one.Count() < one.Key.Live))
        {
            V1.ArchivePack? pack = await BrokerRetry.UntilAnsweredAsync(
                token => ReadPackAsync(ModelCodec.Decode(gone.Key.Digest), token), time, cancellationToken);

            // No agent can read a pack that the broker has lost, so all leave it as it is.
            if (pack is null)
            {
                continue;
            }

            pack = pack.Clone();
            foreach (ArchiveLocation location in gone)
            {
                pack.Campaigns[location.Index - gone.Key.First] = ByteString.Empty;
            }

            // A reader of a deleted campaign may still hold the earlier reference.
            StateBlob blob = StateBlob.Of(pack.ToByteArray());
            V1.PackReference rewritten = gone.Key.Clone();
            rewritten.Digest = ModelCodec.Encode(blob.Digest);
            lock (_gate)
            {
                _pending.Add((snapshot, blob));
                _packs[_packs.IndexOf(gone.Key)] = rewritten;
            }
        }
    }

    /// <summary>Adds the campaigns of a snapshot, and drops the packs of which no campaign is left.</summary>
    /// <returns>The packs that the snapshot refers to.</returns>
    internal V1.PackReference[] Add(
        ulong snapshot, IReadOnlyList<SavedCampaign> campaigns, IReadOnlyList<ArchiveLocation> released)
    {
        V1.ArchivePack pack = new();
        long sizeBytes = 0;
        for (int i = 0; i < campaigns.Count; i++)
        {
            byte[] bytes = SavedCampaignCodec.Write(campaigns[i]).ToByteArray();
            if (sizeBytes > 0 && sizeBytes + bytes.Length > PackBytes)
            {
                Add(snapshot, i, pack);
                (pack, sizeBytes) = (new(), 0);
            }

            pack.Campaigns.Add(UnsafeByteOperations.UnsafeWrap(bytes));
            sizeBytes += bytes.Length;
        }

        if (sizeBytes > 0)
        {
            Add(snapshot, campaigns.Count, pack);
        }

        lock (_gate)
        {
            foreach (ArchiveLocation location in released)
            {
                PackOf(location)!.Live--;
            }

            _packs.RemoveAll(one => one.Live == 0);
            return [.. _packs.Select(one => one.Clone())];
        }
    }

    /// <summary>Releases the packs that a stable snapshot covers.</summary>
    internal void OnStable(ulong snapshot)
    {
        lock (_gate)
        {
            _pending.RemoveAll(pending => pending.Snapshot <= snapshot);
        }
    }

    /// <summary>Reads a campaign with its changes. Its owner has yet to be verified.</summary>
    /// <exception cref="SwarmException">The broker is unreachable, or has lost the campaign.</exception>
    internal async Task<SavedCampaign> ReadAsync(CampaignHeader header, CancellationToken cancellationToken) =>
        SavedCampaignCodec.Read(await FindAsync(header, LocateAsync(header), cancellationToken));

    /// <summary>The same without its changes.</summary>
    /// <exception cref="SwarmException">The broker is unreachable, or has lost the campaign.</exception>
    internal Task<CampaignQueries> ReadStateAsync(CampaignHeader header, CancellationToken cancellationToken) =>
        ReaderOf(header)(cancellationToken);

    /// <summary>Locates a campaign now, to read its state later. The next snapshot forgets a deleted one.</summary>
    internal Func<CancellationToken, Task<CampaignQueries>> ReaderOf(CampaignHeader header)
    {
        Task<V1.PackReference?> located = LocateAsync(header);
        return async token => new(SavedCampaignCodec.ReadImage(await FindAsync(header, located, token)));
    }

    private async Task<V1.PackReference?> LocateAsync(CampaignHeader header)
    {
        await Adding;
        lock (_gate)
        {
            return PackOf(header.Location);
        }
    }

    private async Task<V1.SavedCampaign> FindAsync(
        CampaignHeader header, Task<V1.PackReference?> located, CancellationToken cancellationToken)
    {
        V1.PackReference? reference = await located.WaitAsync(cancellationToken);
        V1.ArchivePack? pack =
            reference is null ? null : await ReadPackAsync(ModelCodec.Decode(reference.Digest), cancellationToken);
        return pack?.Campaigns.ElementAtOrDefault(header.Location.Index - reference!.First) is { IsEmpty: false } bytes
            ? V1.SavedCampaign.Parser.ParseFrom(bytes)
            : throw new SwarmException(
                ErrorCode.ChecksumMismatch,
                $"the archive of campaign {header.Id} is missing or damaged at the broker: restore the log from a "
                + "backup with 'swarm pool restore'");
    }

    private async Task<V1.ArchivePack?> ReadPackAsync(Digest digest, CancellationToken cancellationToken)
    {
        StateBlob? local;
        lock (_gate)
        {
            if (_lastRead is { } last && last.Digest == digest)
            {
                return last.Pack;
            }

            local = _pending.Select(pending => pending.Blob).FirstOrDefault(blob => blob.Digest == digest);
        }

        byte[]? bytes = local is not null ? StateBlobStore.Decompress(local.Compressed, digest)
            : await BrokerErrors.ExplainAsync(
                "the archive cannot be read", log.StateBlobs.GetAsync(digest, cancellationToken));
        V1.ArchivePack? pack = bytes is null ? null : V1.ArchivePack.Parser.ParseFrom(bytes);
        lock (_gate)
        {
            _lastRead = pack is { Campaigns.Count: > 1 } ? (digest, pack) : null;
        }

        return pack;
    }

    private void Add(ulong snapshot, int end, V1.ArchivePack pack)
    {
        StateBlob blob = StateBlob.Of(pack.ToByteArray());
        lock (_gate)
        {
            _pending.Add((snapshot, blob));
            _packs.Add(new V1.PackReference
            {
                Digest = ModelCodec.Encode(blob.Digest),
                Checkpoint = snapshot,
                First = end - pack.Campaigns.Count,
                Live = pack.Campaigns.Count,
            });
        }
    }

    private V1.PackReference? PackOf(ArchiveLocation location) =>
        _packs.FindLast(pack => pack.Checkpoint == location.Snapshot && pack.First <= location.Index);
}
