using System.Diagnostics.CodeAnalysis;

namespace Swarm.Agent.Security.Certificates;

/// <summary>
/// A certificate's subject, as <c>swarm://SWARM/agent/NAME</c>. Certificates contain no host names, because agents
/// move, are reached through tunnels and are addressed by name.
/// </summary>
/// <param name="Swarm">The trust domain: 32 hexadecimal digits derived from the first CA key.</param>
/// <param name="Kind">The role.</param>
/// <param name="Name">The name; for an issuer, that of the agent that holds the issuer grant.</param>
internal sealed record Principal(string Swarm, PrincipalKind Kind, string Name)
{
    /// <summary>The length of a trust domain in characters.</summary>
    internal const int SwarmLength = 32;

    private const string Scheme = "swarm://";
    private const int Parts = 3;

    /// <summary>The URI in the certificate.</summary>
    internal string Uri => $"{Scheme}{Swarm}/{NameOf(Kind)}/{Name}";

    public override string ToString() => $"{NameOf(Kind)} {Name}";

    /// <summary>The role's name on the command line and in certificates.</summary>
    internal static string NameOf(PrincipalKind kind) => kind switch
    {
        PrincipalKind.Agent => "agent",
        PrincipalKind.Issuer => "issuer",
        PrincipalKind.User => "user",
        _ => throw Invariant.Unreachable(kind),
    };

    /// <summary>Parses a role's name; null if it is unknown.</summary>
    internal static PrincipalKind? KindOf(string name) =>
        Enum.GetValues<PrincipalKind>().Where(kind => NameOf(kind) == name).Cast<PrincipalKind?>().FirstOrDefault();

    /// <summary>Parses a certificate URI; false if it is not a valid principal.</summary>
    internal static bool TryParse(string uri, [NotNullWhen(true)] out Principal? principal)
    {
        principal = null;
        string[] parts = uri.StartsWith(Scheme, StringComparison.Ordinal) ? uri[Scheme.Length..].Split('/') : [];
        if (parts.Length == Parts && IsSwarm(parts[0]) && KindOf(parts[1]) is { } kind
            && AgentId.TryParse(parts[2], out _))
        {
            principal = new Principal(parts[0], kind, parts[2]);
        }

        return principal is not null;
    }

    private static bool IsSwarm(string text) => text.Length == SwarmLength && text.All(char.IsAsciiHexDigitLower);
}
