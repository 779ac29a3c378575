using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Swarm.Agent.Security.Tls;

/// <summary>
/// The chain policy of a TLS handshake whose callback validates the peer. Without it, .NET searches the system's roots,
/// and downloads issuers from any address that the peer's certificate names.
/// </summary>
internal static class OfflineChain
{
    internal static void Apply(SslClientAuthenticationOptions options) => options.CertificateChainPolicy = NewPolicy();

    internal static X509ChainPolicy NewPolicy() => new()
    {
        TrustMode = X509ChainTrustMode.CustomRootTrust,
        RevocationMode = X509RevocationMode.NoCheck,
        DisableCertificateDownloads = true,
    };
}
