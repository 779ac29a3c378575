using Swarm.Agent.Control.History;
using Swarm.Agent.EventLog;
using Swarm.Agent.Peers;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Security.Signing;
using Swarm.Agent.Security.Sites;
using Swarm.Agent.Security.Users;
using Swarm.Core.Messages;
using Swarm.Core.Verification;

namespace Swarm.Agent.Hosting;

/// <summary>Reads the log after the newest snapshot, verifies each entry and posts it to the mailbox.</summary>
internal sealed class LogFeed(
    JetStreamEventLog eventLog,
    SnapshotFeed snapshots,
    PeerIdentity identity,
    CachingVerifier signatures,
    PeerMessageFilter peerMessages,
    RequestAuthenticator logTrust,
    UserAuthenticator users,
    SwarmJournal journal,
    ReplicationFeed replication)
{
    private readonly LogEntryVerifier _entries = new(signatures);

    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        identity.Credentials.RegisteredKeyOf = name =>
            AgentId.TryParse(name, out AgentId agent) ? _entries.Keys.NewestKeyOf(agent)?.Fingerprint : null;
        ulong after = await snapshots.StartAsync(Load, cancellationToken);
        await foreach (AgentInput input in eventLog.ReadAsync(after, cancellationToken))
        {
            if (input is AgentInput.LogEntryRead entry)
            {
                entry = Verify(entry);
                replication.OnEntry(entry);
                eventLog.SetLastSnapshot(_entries.LastSnapshot);
                await snapshots.PostAsync(entry, _entries.LastSnapshot, cancellationToken);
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
        _entries.Load(image);
        peerMessages.SetKeys(_entries.Keys);
        eventLog.SetLastSnapshot(image.Sequence);
    }

    // The keys of a new view are installed before the core sees the view, so the first replies in it can be verified.
    private AgentInput.LogEntryRead Verify(AgentInput.LogEntryRead entry)
    {
        KeyTable before = _entries.Keys;
        LogEntry signed = logTrust.Check(SiteAuthority.Check(entry.Event), entry.BrokerMicros);
        AgentInput.LogEntryRead verified = _entries.Check(entry with { Event = signed });
        if (_entries.Keys != before)
        {
            peerMessages.SetKeys(_entries.Keys);
        }

        journal.OnEntry(verified);
        return verified.Event is LogEntry.CampaignSubmitted submitted
            ? verified with { Event = users.Check(submitted, verified.BrokerMicros) } : verified;
    }
}
