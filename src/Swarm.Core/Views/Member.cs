using Swarm.Core.Primitives;

namespace Swarm.Core.Views;

/// <summary>One agent in a view.</summary>
/// <param name="Key">The agent and its incarnation.</param>
/// <param name="PublicKey">The key that verifies its signatures.</param>
/// <param name="Endpoint">Its peer endpoint, as <c>host:port</c>.</param>
/// <param name="Capabilities">Its capabilities.</param>
public sealed record Member(MemberKey Key, PublicKey PublicKey, string Endpoint, Capabilities Capabilities)
{
    public AgentId Agent => Key.Agent;
}
