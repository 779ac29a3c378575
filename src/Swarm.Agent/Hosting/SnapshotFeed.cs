using Swarm.Agent.Configuration;
using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Control.Data;
using Swarm.Agent.Control.History;
using Swarm.Agent.Control.Receipts;
using Swarm.Agent.Peers;
using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Users;
using Swarm.Agent.Snapshots;
using Swarm.Core.Messages;

namespace Swarm.Agent.Hosting;

/// <summary>
/// The part of reading the log that concerns snapshots: where to start, and what the core and the saver of
/// snapshots need along with an entry.
/// </summary>
internal sealed class SnapshotFeed(
    AgentOptions options,
    GrpcPeerTransport peers,
    AgentMailbox mailbox,
    ICoreReader reader,
    SnapshotLoader loader,
    SnapshotSaver saver,
    ArchiveCache archive,
    CampaignWatch watch,
    SwarmJournal journal,
    RequestAuthenticator logTrust,
    UserAuthenticator users,
    ReplicationFeed replication,
    LeftoverAttempts leftovers,
    DeletedCampaigns deleted,
    OrphanedCampaigns orphans,
    ReceiptKeeper receipts)
{
    private ulong _posted;

    /// <summary>Gives the core the newest stable snapshot, if there is one.</summary>
    /// <param name="beforePosting">Prepares the verification of later entries and of peers' messages.</param>
    /// <param name="cancellationToken">Ends the wait for the broker.</param>
    /// <returns>The sequence number after which the log is to be read.</returns>
    internal async Task<ulong> StartAsync(Action<StateImage> beforePosting, CancellationToken cancellationToken)
    {
        IReadOnlyList<ulong> reported = await AskMemberAsync(cancellationToken);
        if (await loader.LoadAsync(reported, cancellationToken) is not { } loaded)
        {
            return 0;
        }

        logTrust.Load(loaded.Host.Trust);
        replication.Load(loaded.Host);
        List<CampaignImage> campaigns = [];
        foreach ((CampaignImage image, IReadOnlyList<CampaignChange> changes) in loaded.Campaigns)
        {
            watch.Open(image.Submission.Graph, changes);
            campaigns.Add(image with { Submission = users.Check(image.Submission, image.AcceptedMicros) });
        }

        beforePosting(loaded.Image);
        await mailbox.PostAsync(
            new AgentInput.SnapshotLoaded(loaded.Image with { Campaigns = campaigns }), cancellationToken);
        _posted = loaded.Image.Sequence;
        await WhenAppliedAsync(cancellationToken);
        journal.OnSnapshotLoaded();
        deleted.OnSnapshotLoaded();
        await leftovers.FindAsync(cancellationToken);
        return _posted;
    }

    /// <summary>Posts a verified entry to the core.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="lastSnapshot">The last valid request for a snapshot, up to this entry.</param>
    /// <param name="cancellationToken">Ends the wait for the core or the broker.</param>
    internal ValueTask PostAsync(
        AgentInput.LogEntryRead entry, ulong lastSnapshot, CancellationToken cancellationToken)
    {
        if (entry.Sequence == lastSnapshot)
        {
            return PostSnapshotAsync(entry, cancellationToken);
        }

        if (lastSnapshot > 0 && entry.Event.MayNeedArchive)
        {
            return PostWithArchivedAsync(entry, cancellationToken);
        }

        if (entry.Event is LogEntry.SnapshotSigned signed)
        {
            saver.OnSigned(entry, signed);
        }

        return PostAsync(entry, cancellationToken);
    }

    /// <summary>Keeps a receipt of the submission that was posted last.</summary>
    internal async Task RecordAsync(AgentInput.LogEntryRead submission, CancellationToken cancellationToken)
    {
        await WhenAppliedAsync(cancellationToken);
        await receipts.OnAppliedAsync(submission, cancellationToken);
    }

    /// <summary>Tells the core that the replay has ended.</summary>
    internal async Task OnCaughtUpAsync(AgentInput.CaughtUp caughtUp, CancellationToken cancellationToken)
    {
        await WhenAppliedAsync(cancellationToken);
        await leftovers.SettleAsync(cancellationToken);
        await orphans.OnCaughtUpAsync(cancellationToken);
        await receipts.OnCaughtUpAsync(cancellationToken);
        await mailbox.PostAsync(caughtUp, cancellationToken);
        saver.OnCaughtUp();
    }

    private ValueTask PostAsync(AgentInput.LogEntryRead entry, CancellationToken cancellationToken)
    {
        _posted = entry.Sequence;
        return mailbox.PostAsync(entry, cancellationToken);
    }

    // The saver must know the snapshot before its signatures are read.
    private async ValueTask PostSnapshotAsync(AgentInput.LogEntryRead entry, CancellationToken cancellationToken)
    {
        await saver.PrepareAsync(entry.BrokerMicros, replication.Save(logTrust.TrustList), cancellationToken);
        await PostAsync(entry, cancellationToken);
        await WhenAppliedAsync(cancellationToken);
    }

    private async ValueTask PostWithArchivedAsync(AgentInput.LogEntryRead entry, CancellationToken cancellationToken)
    {
        await WhenAppliedAsync(cancellationToken);
        List<CampaignImage> needed = [];
        foreach (CampaignHeader header in
            await reader.QueryAsync((core, _) => core.Queries.ArchivedNeededBy(entry.Event), cancellationToken))
        {
            needed.Add(await archive.PrepareReturnAsync(header, cancellationToken));
        }

        await PostAsync(entry with { Archived = needed }, cancellationToken);
    }

    private async Task WhenAppliedAsync(CancellationToken cancellationToken)
    {
        while (await reader.QueryAsync((core, _) => core.Queries.AppliedSequence, cancellationToken) < _posted)
        {
            // Each query waits for one batch of inputs.
        }
    }

    // An agent that is configured with an external broker has not asked its seeds yet, and does not depend on them.
    private async Task<IReadOnlyList<ulong>> AskMemberAsync(CancellationToken cancellationToken)
    {
        foreach (string seed in options.Pool.Url is null ? [] : options.Join)
        {
            try
            {
                return (await peers.JoinAsync(seed, cancellationToken)).Snapshots;
            }
            catch (SwarmException)
            {
                // The next seed may answer.
            }
        }

        return peers.LastWelcome?.Snapshots ?? [];
    }
}
