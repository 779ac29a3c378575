using System.Net.Security;
using System.Text.RegularExpressions;
using Swarm.Agent.Runtime;

namespace Swarm.Agent.EventLog.Connection;

/// <summary>The broker's connection settings and durability.</summary>
/// <param name="Url">
/// <c>tls://host:port</c>, or <c>nats://host:port</c> for an external broker without TLS. May contain a password.
/// </param>
/// <param name="Token">The authentication token, or null if a certificate suffices.</param>
/// <param name="Durability">Whether acknowledged writes survive a power cut.</param>
internal sealed partial record BrokerAccess(string Url, string? Token, BrokerDurability Durability)
{
    /// <summary>The address without credentials, for display.</summary>
    internal string Address => AddressOf(Url);

    /// <summary>The agent that hosts the broker; null for an external broker.</summary>
    internal AgentId? Host { get; init; }

    /// <summary>
    /// The current <c>tls://</c> addresses of a broker that can move; null if <see cref="Url"/> is final.
    /// </summary>
    internal Func<IReadOnlyList<string>>? CurrentUrls { get; init; }

    /// <summary>The address for the hosting agent's own connection; null at other agents.</summary>
    internal string? LocalUrl { get; init; }

    /// <summary>Whether the log is moving to its first replicas, which pauses writes and ends connections.</summary>
    internal Func<bool>? IsMoving { get; init; }

    /// <summary>Opens the connections; null for plain TCP.</summary>
    internal IBrokerDialer? Dialer { get; init; }

    /// <summary>Configures the client certificate and server validation on each connection attempt.</summary>
    internal Func<SslClientAuthenticationOptions, ValueTask>? Secure { get; init; }

    /// <summary>
    /// The store directory if this agent hosts the broker, for monitoring free space; otherwise null.
    /// </summary>
    internal string? StoreFolder { get; init; }

    /// <summary>Strips credentials from a list of addresses.</summary>
    internal static string AddressOf(string url) => Secrets().Replace(url, "$1");

    /// <summary>The address and the durability; never a secret.</summary>
    public override string ToString() => $"{Address}, {Durability.Text}";

    [GeneratedRegex(@"(\w+://)?[^,\s]*@")]
    private static partial Regex Secrets();
}
