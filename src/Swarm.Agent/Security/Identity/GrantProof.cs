using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Trust;

namespace Swarm.Agent.Security.Identity;

/// <summary>
/// Shows that an agent holds an issuer grant. The grant itself is public, so the proof is a short-lived certificate
/// that the grant has issued for the agent's own key.
/// </summary>
internal static class GrantProof
{
    private static readonly TimeSpan s_validity = TimeSpan.FromMinutes(10);

    /// <summary>The proof in PEM; empty if the agent has no usable grant.</summary>
    internal static string Create(AgentIdentity identity, TimeProvider time)
    {
        IdentityFolder folder = identity.Folder;
        try
        {
            using X509Certificate2 grant = X509Certificate2.CreateFromPem(File.ReadAllText(folder.IssuerGrantFile));
            using ECDsa key =
                CertificateKeys.Load(new OwnerOnlyFile(folder.IssuerGrantKeyFile, "the issuer grant's key"));
            using CertificateAuthority signer =
                new(identity.Trust.Bundle.Swarm, grant.CopyWithPrivateKey(key), isRoot: false, time);
            using X509Certificate2 own =
                signer.Issue(identity.Verdict.Who!, identity.Context.TargetCertificate.PublicKey, s_validity, []);
            return $"{own.ExportCertificatePem()}\n{grant.ExportCertificatePem()}\n";
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException or IOException
            or UnauthorizedAccessException or SwarmException)
        {
            return "";
        }
    }

    /// <summary>The pin of the agent's key if the proof is valid for that agent and key; otherwise null.</summary>
    internal static string? Verify(string proof, string agent, Digest key, TrustStore trust)
    {
        try
        {
            X509Certificate2Collection chain = [];
            chain.ImportFromPem(proof);
            CertificateVerdict verdict = trust.Validate(chain.FirstOrDefault(), [.. chain.Skip(1)]);
            return verdict.Chain.Count == 2 && verdict.Chain.All(one => one.Who.Name == agent) && verdict.Key == key
                ? Digest.Of(chain[0].PublicKey.ExportSubjectPublicKeyInfo()).ToString() : null;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            return null;
        }
    }
}
