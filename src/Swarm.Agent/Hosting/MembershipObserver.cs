using Swarm.Agent.Control;
using Swarm.Agent.Execution.Attempts;
using Swarm.Agent.Loop;
using Swarm.Agent.Peers;
using Swarm.Agent.Peers.Contracts;
using Swarm.Core;
using Swarm.Core.Views;

namespace Swarm.Agent.Hosting;

/// <summary>Updates the peer links and the <see cref="SwarmDirectory"/> when an agent joins or leaves.</summary>
internal sealed class MembershipObserver(
    RecordedCore recorded,
    PeerIdentity identity,
    GrpcPeerTransport peers,
    SwarmDirectory directory,
    ActivityRunner runner,
    CampaignWatch watch)
{
    /// <summary>Runs on the event loop. A member that advertises a malformed address gets no link.</summary>
    internal void OnMembershipChanged()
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
        }

        peers.Link(reachable);
    }
}
