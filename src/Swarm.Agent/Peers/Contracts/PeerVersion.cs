using System.Reflection;

namespace Swarm.Agent.Peers.Contracts;

/// <summary>This agent's release and enrolment protocol version.</summary>
internal static class PeerVersion
{
    /// <summary>The version of the enrolment exchange. Members negotiate a <see cref="ProtocolRange"/>.</summary>
    internal const int Protocol = 4;

    /// <summary>The release version, for display.</summary>
    internal static string Text { get; } =
        typeof(PeerVersion).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!
            .InformationalVersion.Split('+')[0];

    /// <summary>The error for a peer with a different enrolment protocol; null if the protocols match.</summary>
    internal static string? GetMismatch(string other, string version, int protocol) =>
        protocol == Protocol
            ? null
            : $"agent {Printable.Of(other)} is version {Printable.Of(version)} with protocol {protocol}, this agent is "
                + $"version {Text} with protocol {Protocol}: update {(protocol < Protocol ? "that one" : "this one")}";
}
