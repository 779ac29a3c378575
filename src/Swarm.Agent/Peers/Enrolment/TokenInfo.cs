using Swarm.Agent.Security.Certificates;

namespace Swarm.Agent.Peers.Enrolment;

/// <summary>A token's public fields.</summary>
/// <param name="Kind">The role it enrols.</param>
/// <param name="Name">The name it is for; null for any free name.</param>
/// <param name="Place">The issuer: an agent's <c>host:port</c>, or a local directory.</param>
public sealed record TokenInfo(PrincipalKind Kind, string? Name, string Place);
