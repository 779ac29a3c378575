using System.Net.Security;
using Swarm.Agent.Security.Identity;

namespace Swarm.Agent.Security.Tls;

/// <summary>Mutual TLS settings for the broker connection.</summary>
internal static class BrokerTls
{
    /// <summary>Creates the callback that configures each connection attempt.</summary>
    /// <param name="identity">This agent.</param>
    /// <param name="host">
    /// The agent that hosts the broker; null for an external broker, which may also use a certificate that the
    /// operating system trusts.
    /// </param>
    internal static Func<SslClientAuthenticationOptions, ValueTask> Secure(AgentIdentity identity, AgentId? host) =>
        options =>
        {
            ServerCertificateValidator check = ServerCertificateValidator.OfMember(identity.Trust, host);
            options.ClientCertificateContext = identity.Context;
            options.AllowTlsResume = false;
            options.CertificateChainPolicy = host is null ? null : OfflineChain.NewPolicy();
            options.RemoteCertificateValidationCallback = (sender, certificate, chain, errors) =>
                (host is null && errors == SslPolicyErrors.None) || check.Accepts(sender, certificate, chain, errors);
            return ValueTask.CompletedTask;
        };

    /// <summary>The same for a broker that any of some agents may host.</summary>
    internal static Func<SslClientAuthenticationOptions, ValueTask> Secure(
        AgentIdentity identity, Func<string, bool> isHost) =>
        async options =>
        {
            await Secure(identity, identity.Agent)(options);
            ServerCertificateValidator check = ServerCertificateValidator.OfMember(identity.Trust, expected: null);
            options.RemoteCertificateValidationCallback = (sender, certificate, chain, errors) =>
                check.Accepts(sender, certificate, chain, errors) && isHost(check.Result!.Who!.Name);
        };

    /// <summary>The same for an administrative connection to this agent's own server.</summary>
    internal static Func<SslClientAuthenticationOptions, ValueTask> Secure(
        AgentIdentity identity, LocalCertificate client) =>
        async options =>
        {
            await Secure(identity, identity.Agent)(options);
            options.ClientCertificateContext = client.Context;
        };
}
