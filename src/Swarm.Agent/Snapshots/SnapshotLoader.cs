using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Swarm.Agent.EventLog;
using Swarm.Agent.Security.Users;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.State.Snapshots;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Snapshots;

/// <summary>Finds the newest stable snapshot that is intact and whose signers can be verified.</summary>
/// <remarks>
/// A snapshot names its own signers, so its signatures alone do not show that it is the swarm's. Its position must
/// come from elsewhere: from this agent's own record, from the member that it joins through, or from the start of a
/// trimmed log. At that position, the digest with the most signatures in the log counts.
/// </remarks>
internal sealed class SnapshotLoader(
    JetStreamEventLog log,
    CampaignArchive archive,
    CatalogCache catalog,
    SnapshotSaver saver,
    SnapshotSignatures signatures,
    StableSnapshots stable,
    TimeProvider time,
    ILogger<SnapshotLoader> logger)
{
    private const int MaxCandidates = 16;

    /// <summary>Loads a snapshot, and prepares the archive and the saver to continue from it.</summary>
    /// <param name="reported">The positions that a member reported.</param>
    /// <param name="cancellationToken">Ends the search, which waits while the broker is unavailable.</param>
    /// <returns>Null if the log has to be replayed from its start.</returns>
    internal async Task<LoadedSnapshot?> LoadAsync(
        IReadOnlyList<ulong> reported, CancellationToken cancellationToken)
    {
        ulong first = await AskAsync(log.SnapshotEntries.FirstSequenceAsync, cancellationToken);
        IEnumerable<ulong> known = stable.All.Select(one => one.Sequence).Union(reported.Take(MaxCandidates));
        foreach (ulong sequence in known.Where(sequence => sequence >= Math.Max(2, first)).OrderDescending())
        {
            if (await TryLoadAsync(sequence, cancellationToken) is { } loaded)
            {
                return loaded;
            }
        }

        List<AgentInput.LogEntryRead> requests = first <= 1 ? []
            : await AskAsync(
                token => log.SnapshotEntries.RequestsAsync(first, MaxCandidates, token), cancellationToken);
        foreach (AgentInput.LogEntryRead request in requests.FirstOrDefault()?.Sequence == first ? requests : [])
        {
            if (await TryLoadAsync(request.Sequence, cancellationToken) is { } loaded)
            {
                return loaded;
            }
        }

        return null;
    }

    /// <summary>Reads the root of a snapshot; null if the broker has no intact copy.</summary>
    internal async Task<V1.StateCheckpoint?> ReadRootAsync(Digest digest, CancellationToken cancellationToken) =>
        await AskAsync(token => log.StateBlobs.GetAsync(digest, token), cancellationToken) is { } bytes
            ? V1.StateCheckpoint.Parser.ParseFrom(bytes) : null;

    /// <summary>The timestamp of the request at a position; null if the log has none there.</summary>
    internal async Task<long?> FindRequestAsync(ulong sequence, CancellationToken cancellationToken) =>
        await AskAsync(token => log.SnapshotEntries.RequestsAsync(sequence, 1, token), cancellationToken)
            is [{ Event: LogEntry.SnapshotRequested } request] && request.Sequence == sequence
            ? request.BrokerMicros : null;

    private async Task<LoadedSnapshot?> TryLoadAsync(ulong sequence, CancellationToken cancellationToken)
    {
        try
        {
            (V1.StateCheckpoint root, Digest digest) = await VerifyAsync(sequence, cancellationToken);
            LoadedSnapshot loaded = await DecodeAsync(root, cancellationToken);
            archive.Load(root.Packs);
            saver.OnLoaded(await FindAtBrokerAsync(catalog.Retain(loaded.Image.Catalog), cancellationToken));
            if (stable.All is not [.., var newest] || newest.Digest != digest)
            {
                stable.Add(new StableSnapshot(sequence, root.BrokerMicros, digest));
            }

            Log.SnapshotLoaded(logger, sequence);
            return loaded;
        }
        catch (Exception refusal) when (refusal is FormatException or InvalidProtocolBufferException)
        {
            stable.Remove(sequence);
            Log.SnapshotRefused(logger, sequence, refusal.Message);
            return null;
        }
    }

    // Signers that are trusted now come first, so that revoking a stolen key still removes its votes.
    private async Task<(V1.StateCheckpoint Root, Digest Digest)> VerifyAsync(
        ulong sequence, CancellationToken cancellationToken)
    {
        try
        {
            return await VerifyAsync(sequence, countsRevokedSince: false, cancellationToken);
        }
        catch (FormatException)
        {
            return await VerifyAsync(sequence, countsRevokedSince: true, cancellationToken);
        }
    }

    private async Task<(V1.StateCheckpoint Root, Digest Digest)> VerifyAsync(
        ulong sequence, bool countsRevokedSince, CancellationToken cancellationToken)
    {
        long micros = await FindRequestAsync(sequence, cancellationToken)
            ?? throw new FormatException("the log has no snapshot there");

        // This agent verified the signers of its own record when they signed; they may have been revoked since.
        Digest? recorded =
            stable.All.FirstOrDefault(one => (one.Sequence, one.BrokerMicros) == (sequence, micros))?.Digest;
        SnapshotVotes? votes =
            recorded is null ? await CountVotesAsync(sequence, countsRevokedSince, cancellationToken) : null;
        Digest digest = recorded ?? votes!.Leader
            ?? throw new FormatException("no digest has the most valid signatures");
        V1.StateCheckpoint root = await ReadRootAsync(digest, cancellationToken)
            ?? throw new FormatException("it is missing or damaged at the broker");
        string? problem = root.Format != SnapshotSaver.Format ? $"it has format {root.Format}; upgrade this agent"
            : (root.Sequence, root.BrokerMicros) != (sequence, micros) ? "it was made for another entry"
            : votes?.IsStable(digest, [.. root.Signers.Select(name => AgentId.Parse(name))]) == false
                ? $"fewer than a quorum of its {root.Signers.Count} signers have a valid signature"
            : null;
        return problem is null ? (root, digest) : throw new FormatException(problem);
    }

    private async Task<SnapshotVotes> CountVotesAsync(
        ulong sequence, bool countsRevokedSince, CancellationToken cancellationToken)
    {
        SnapshotVotes votes = new();
        foreach (AgentInput.LogEntryRead entry in
            await AskAsync(token => log.SnapshotEntries.SignaturesAsync(sequence, token), cancellationToken))
        {
            if (entry.Event is not LogEntry.SnapshotSigned signed || signed.Snapshot != sequence)
            {
                continue;
            }

            if (signatures.GetRefusalReason(entry, signed, countsRevokedSince) is not { } reason)
            {
                votes.Add(entry.Author, signed.Digest);
            }
            else if (!countsRevokedSince)
            {
                Log.SignatureIgnored(logger, entry.Author, sequence, reason);
            }
        }

        return votes;
    }

    private async Task<LoadedSnapshot> DecodeAsync(V1.StateCheckpoint root, CancellationToken cancellationToken)
    {
        List<CatalogPage> pages = [];
        foreach (Digest page in root.Catalog.Select(ModelCodec.Decode))
        {
            pages.Add(catalog.TryOpen(page) ?? catalog.Add(
                page,
                await AskAsync(token => log.StateBlobs.GetAsync(page, token), cancellationToken)
                    ?? throw new FormatException("a page of its catalog is missing or damaged at the broker")));
        }

        SavedCampaign[] campaigns = [.. root.Campaigns.Select(SavedCampaignCodec.Read)];
        return new LoadedSnapshot(
            new StateImage(root.Sequence, root.State.Memory, [.. campaigns.Select(one => one.Image)], pages),
            campaigns,
            new HostState(root.Trust, root.Replicas ?? new(), root.Delegations));
    }

    // The next snapshot uploads a cached page that the broker has lost.
    private ValueTask<Digest[]> FindAtBrokerAsync(Digest[] pages, CancellationToken cancellationToken) =>
        pages.ToAsyncEnumerable()
            .Where((page, ending) => AskAsync(token => log.StateBlobs.HasAsync(page, token), ending))
            .ToArrayAsync(cancellationToken);

    private ValueTask<T> AskAsync<T>(Func<CancellationToken, Task<T>> request, CancellationToken cancellationToken) =>
        BrokerRetry.UntilAnsweredAsync(request, time, cancellationToken);
}
