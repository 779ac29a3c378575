using Swarm.Agent.Control.History;
using Swarm.Agent.Control.Receipts;
using Swarm.Agent.EventLog;
using Swarm.Agent.Peers;
using Swarm.Agent.Security.Sites;
using Swarm.Agent.Security.Users;
using Swarm.Core.Messages;
using Swarm.Core.Verification;

namespace Swarm.Agent.Hosting;

/// <summary>Reads the log after the newest snapshot, verifies each entry and posts it to the mailbox.</summary>
internal sealed class LogFeed(
    JetStreamEventLog eventLog,
    SnapshotFeed snapshots,
    LogEntryVerifier entries,
    PeerMessageFilter peerMessages,
    RequestAuthenticator logTrust,
    UserAuthenticator users,
    SwarmJournal journal,
    ReplicationFeed replication)
{
    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        ulong after = await snapshots.StartAsync(Load, cancellationToken);
        await foreach (AgentInput input in eventLog.ReadAsync(after, cancellationToken))
        {
            if (input is AgentInput.LogEntryRead entry)
            {
                entry = Verify(entry);
                replication.OnEntry(entry);
                eventLog.SetLastSnapshot(entries.LastSnapshot);
                await snapshots.PostAsync(entry, entries.LastSnapshot, cancellationToken);
                if (ReceiptKeeper.IsSubmission(entry.Event))
                {
                    await snapshots.RecordAsync(entry, cancellationToken);
                }
            }
            else
            {
                replication.OnCaughtUp();
                await snapshots.OnCaughtUpAsync((AgentInput.CaughtUp)input, cancellationToken);
            }
        }
    }

    private void Load(StateImage image)
    {
        entries.Load(image);
        peerMessages.SetKeys(entries.Keys);
        eventLog.SetLastSnapshot(image.Sequence);
    }

    // The keys of a new view are installed before the core sees the view, so the first replies in it can be verified.
    private AgentInput.LogEntryRead Verify(AgentInput.LogEntryRead entry)
    {
        KeyTable before = entries.Keys;
        LogEntry signed = logTrust.Check(SiteAuthority.Check(entry.Event), entry.BrokerMicros);
        AgentInput.LogEntryRead verified = entries.Check(entry with { Event = signed });
        if (entries.Keys != before)
        {
            peerMessages.SetKeys(entries.Keys);
        }

        journal.OnEntry(verified);
        return verified.Event is LogEntry.CampaignSubmitted submitted
            ? verified with { Event = users.Check(submitted, verified.BrokerMicros) } : verified;
    }
}
