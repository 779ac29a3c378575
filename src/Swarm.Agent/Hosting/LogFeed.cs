using Swarm.Agent.Identity;
using Swarm.Agent.Peers;
using Swarm.Agent.Ports;
using Swarm.Core;
using Swarm.Core.Signing;

namespace Swarm.Agent.Hosting;

/// <summary>Reads the log from its start, verifies each entry's signatures and posts it to the mailbox.</summary>
internal sealed class LogFeed(
    IJobPool eventLog,
    AgentMailbox mailbox,
    PeerIdentity identity,
    SignatureBook signatures,
    PeerGate peerMessages,
    LogTrust logTrust,
    OwnerBook users)
{
    private readonly EntryGate _entries = new(signatures);

    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        identity.Credentials.KeyInSwarm = name =>
            AgentId.TryParse(name, out AgentId agent) ? _entries.Keys.NewestKeyOf(agent)?.Fingerprint : null;
        await foreach (AgentInput input in eventLog.ReadAsync(0, cancellationToken))
        {
            await mailbox.PostAsync(input is AgentInput.PoolEntry entry ? Verify(entry) : input, cancellationToken);
        }
    }

    // The keys of a new view are installed before the core sees the view, so the first replies in it can be verified.
    private AgentInput.PoolEntry Verify(AgentInput.PoolEntry entry)
    {
        KeyTable before = _entries.Keys;
        AgentInput.PoolEntry verified =
            _entries.Check(entry with { Event = logTrust.Check(entry.Event, entry.BrokerMicros) });
        if (_entries.Keys != before)
        {
            peerMessages.Use(_entries.Keys);
        }

        return verified.Event is PoolEvent.CampaignSubmitted submitted
            ? verified with { Event = users.Check(submitted, verified.BrokerMicros) } : verified;
    }
}
