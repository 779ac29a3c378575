using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Swarm.Nats;

/// <summary>A connection's TLS settings.</summary>
[Obsolete("Use NATS.Client.Core.NatsTlsOpts.", DiagnosticId = "SWARM0001")]
public sealed record NatsTlsOpts
{
    /// <summary>When TLS is used. Default: when the address or the server asks for it.</summary>
    public NatsTlsMode Mode { get; init; } = NatsTlsMode.Auto;

    /// <summary>The trusted roots for the server's certificate; null for the system's.</summary>
    public X509Certificate2Collection? CaCertificates { get; init; }

    /// <summary>The client certificate with its private key; null for none.</summary>
    public X509Certificate2? ClientCertificate { get; init; }

    /// <summary>
    /// Customizes the TLS options for each connection attempt, after the other settings are applied; null for none.
    /// </summary>
    public Func<SslClientAuthenticationOptions, ValueTask>? ConfigureClientAuthentication { get; init; }

    /// <summary>The name to find in the server's certificate; null for the host of the address.</summary>
    public string? ServerName { get; init; }
}
