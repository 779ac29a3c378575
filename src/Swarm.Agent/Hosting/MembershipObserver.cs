using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Control.History;
using Swarm.Agent.Execution.Attempts;
using Swarm.Agent.Loop;
using Swarm.Agent.Peers;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Runtime;
using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Views;

namespace Swarm.Agent.Hosting;

/// <summary>Updates the peer links, the directory and the journal from the core's events.</summary>
internal sealed class MembershipObserver(
    RecordedCore recorded,
    PeerIdentity identity,
    GrpcPeerTransport peers,
    SwarmDirectory directory,
    ActivityRunner runner,
    CampaignWatch watch,
    SwarmJournal journal,
    ICoreReader reader) : IAgentEventListener
{
    public void OnEvent(AgentEvent agentEvent)
    {
        switch (agentEvent)
        {
            case AgentEvent.ViewChanged or AgentEvent.MemberJoining or AgentEvent.ProtocolChanged:
                OnMembershipChanged();
                break;
            case AgentEvent.MemberBanned:
                journal.OnMembershipChanged(recorded.Core.Queries);
                break;
            case AgentEvent.RoundDecided decided:
                journal.OnRoundDecided(recorded.Core.Queries.EstimateBrokerMicros(reader.Now), decided.Micros);
                break;
            default:
                break;
        }
    }

    // A member that advertises a malformed address gets no link.
    private void OnMembershipChanged()
    {
        AgentCore core = recorded.Core;
        identity.Protocols.Active = core.Queries.Protocol;
        Member[] reachable = [.. core.Queries.Candidates.Where(member => PeerAddress.IsValid(member.Endpoint))];
        if (core.Self != default)
        {
            peers.SetIncarnation(core.Self);
            directory.Current = new KnownSwarm(
                core.Queries.Swarm, [.. reachable.Select(member => new KnownPeer(member.Key, member.Endpoint))]);
            runner.AbandonUnknown(campaign => watch.GraphOf(campaign) is not null);
            runner.EndClosed(core.Queries.MayGoOn);
        }

        peers.Link(reachable);
        journal.OnMembershipChanged(core.Queries);
    }
}
