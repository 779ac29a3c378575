using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Trust;

namespace Swarm.Agent.EventLog.Broker;

/// <summary>A user of the embedded broker.</summary>
/// <param name="Agent">The agent's name.</param>
/// <param name="Key">The hexadecimal digest of its key, which identifies it to the broker.</param>
/// <param name="Chain">The certificate chain that it last presented.</param>
internal sealed record BrokerUser(string Agent, string Key, IReadOnlyList<CertificateFacts> Chain)
{
    /// <summary>Creates the user for an accepted certificate.</summary>
    internal static BrokerUser Of(CertificateVerdict verdict) =>
        new(verdict.Who!.Name, verdict.Key.ToString(), verdict.Chain);

    /// <summary>Whether the user's certificate is still valid.</summary>
    internal bool IsValid(TrustStore trust) => trust.GetRejectionReason(
        new CertificateVerdict(Chain, Digest.TryParse(Key, out Digest key) ? key : default, null)) is null;
}
