using Swarm.Agent.Configuration;

namespace Swarm.Agent.Peers.Enrolment;

/// <summary>The parameters of an enrolment.</summary>
/// <param name="Token">The token.</param>
/// <param name="Name">The name of the agent or user.</param>
/// <param name="Folder">The agent's state folder, or the user's folder.</param>
public sealed record HostEnrolmentRequest(string Token, string Name, string Folder)
{
    /// <summary>Where this host reaches any member, as <c>host:port</c>; null for the issuer in the token.</summary>
    public string? Address { get; init; }

    /// <summary>The settings of the new agent, such as its proxy; null to read the proxy from the variables.</summary>
    public PeerOptions? Peers { get; init; }

    /// <summary>Omits the token.</summary>
    public override string ToString() => $"enrolment of {Name}";
}
