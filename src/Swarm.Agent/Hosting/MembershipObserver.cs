using Swarm.Agent.Control;
using Swarm.Agent.Execution;
using Swarm.Agent.Peers;
using Swarm.Core;
using Swarm.Core.Membership;

namespace Swarm.Agent.Hosting;

/// <summary>Updates the peer links and the <see cref="SwarmDirectory"/> when an agent joins or leaves.</summary>
internal sealed class MembershipObserver(
    DecidingCore deciding,
    PeerIdentity identity,
    GrpcPeerTransport peers,
    SwarmDirectory directory,
    ActivityRunner runner,
    CampaignWatch watch)
{
    /// <summary>Runs on the event loop. A member that advertises a malformed address gets no link.</summary>
    internal void OnMembershipChanged()
    {
        AgentCore core = deciding.Core;
        identity.Protocols.Active = core.Reading.Protocol;
        Member[] reachable = [.. core.Reading.Candidates.Where(member => PeerAddress.IsOne(member.Endpoint))];
        if (core.Self != default)
        {
            peers.Become(core.Self);
            directory.Current = new KnownSwarm(
                core.Reading.Swarm, [.. reachable.Select(member => new KnownPeer(member.Key, member.Endpoint))]);
            runner.AbandonUnknown(campaign => watch.GraphOf(campaign) is not null);
        }

        peers.Link(reachable);
    }
}
