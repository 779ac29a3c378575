using Swarm.Protocol.Rpc;
using Swarm.Protocol.V1;

namespace Swarm.IntegrationTests.Security;

internal static class PeerClients
{
    /// <summary>The generated client of the peer service on a channel.</summary>
    internal static Peer.PeerClient Peer(this AgentChannel channel) => new(channel.Invoker);
}
