using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Trust;

namespace Swarm.Agent.Security.Identity;

/// <summary>Validates an untrusted enrolment reply before it is stored.</summary>
internal static class EnrolmentValidator
{
    /// <summary>Requires that the pinned CA signed the trust list and issued the certificate for this key.</summary>
    /// <exception cref="SwarmException">Validation failed.</exception>
    internal static CertificateVerdict Accept(EnrolmentResult enrolled, Digest authority, ECDsa key, TimeProvider time)
    {
        TrustStore trust = Pin(enrolled.Trust, authority, time);
        try
        {
            X509Certificate2Collection certificates = [];
            certificates.ImportFromPem(enrolled.Certificates);
            X509Certificate2? own = certificates.FirstOrDefault();
            CertificateVerdict verdict = trust.Validate(own, [.. certificates.Skip(1)]);
            return verdict.Reason is null && verdict.Key == CertificateKeys.DigestOf(key)
                ? verdict
                : throw Refuse($"the issued certificate is invalid ({verdict.Reason ?? "it is for another key"})");
        }
        catch (CryptographicException e)
        {
            throw Refuse($"the issued certificate cannot be read ({e.Message})");
        }
    }

    /// <summary>The CA fingerprint in a reply whose sender was authenticated by other means.</summary>
    /// <exception cref="SwarmException">The reply is malformed.</exception>
    internal static Digest AuthorityOf(EnrolmentResult enrolled)
    {
        try
        {
            return TrustBundle.FingerprintOf(SignedTrust.Parse(enrolled.Trust).Bundle.Roots[^1]);
        }
        catch (FormatException e)
        {
            throw Refuse($"the reply cannot be read ({e.Message})");
        }
    }

    /// <summary>Parses a trust list and requires that the pinned CA signed it.</summary>
    /// <exception cref="SwarmException">It is malformed or from another CA.</exception>
    internal static TrustStore Pin(string text, Digest authority, TimeProvider time)
    {
        try
        {
            SignedTrust trust = SignedTrust.Parse(text);
            X509Certificate2? root =
                trust.Bundle.Roots.FirstOrDefault(one => TrustBundle.FingerprintOf(one) == authority);
            return root is not null && trust.IsSignedBy([root])
                ? TrustStore.Of(trust, NullLogger.Instance, time)
                : throw new SwarmException(
                    ErrorCode.PeerRefused,
                    "the server does not belong to the authority that the token names: name a member of the right "
                    + "swarm with --address, or ask the operator for a new token");
        }
        catch (FormatException e)
        {
            throw Refuse($"the reply cannot be read ({e.Message})");
        }
    }

    private static SwarmException Refuse(string message) => new(
        ErrorCode.PeerRefused, $"{message}: check the address, and ask the operator for a new token");
}
