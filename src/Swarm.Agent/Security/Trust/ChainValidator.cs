using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Swarm.Agent.Security.Certificates;

namespace Swarm.Agent.Security.Trust;

/// <summary>Validates a certificate chain against the swarm's roots and explains any failure.</summary>
internal sealed class ChainValidator(TrustBundle trust, TimeProvider time)
{
    private const int MaxIntermediates = 4;

    private const X509ChainStatusFlags Foreign =
        X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot
        | X509ChainStatusFlags.NotSignatureValid;

    /// <summary>Validates a chain at the current time. Does not check revocations.</summary>
    internal CertificateVerdict Validate(X509Certificate2 leaf, X509Certificate2Collection intermediates) =>
        Validate(leaf, intermediates, time.GetUtcNow());

    /// <summary>Validates a chain at a given time. Does not check revocations.</summary>
    internal CertificateVerdict Validate(
        X509Certificate2 leaf, X509Certificate2Collection intermediates, DateTimeOffset at)
    {
        using X509Chain chain = new() { ChainPolicy = Policy(intermediates, at) };
        bool isValid = chain.Build(leaf);
        X509ChainStatusFlags problems = chain.ChainStatus.Aggregate(
            X509ChainStatusFlags.NoError, (flags, status) => flags | status.Status);
        X509Certificate2[] certificates = [.. chain.ChainElements.Select(element => element.Certificate)];
        return ((problems & Foreign) != 0, isValid) switch
        {
            (true, _) => CertificateVerdict.Refused(
                $"the certificate {NameOf(leaf)} was not issued by this swarm's authority ({trust.Swarm[..8]}): enrol "
                + "with 'swarm ca join' and a token from this swarm's operator"),
            (_, false) when problems == X509ChainStatusFlags.NotTimeValid => OutOfTime(certificates, at),
            (_, false) => CertificateVerdict.Refused($"the certificate {NameOf(leaf)} is invalid ({problems})"),
            _ when certificates.Length == 1 => CertificateVerdict.Refused(
                "the presented certificate is the authority's root, which identifies no agent or user"),
            _ => Read(certificates[..^1]) with { Root = TrustBundle.FingerprintOf(certificates[^1]) },
        };
    }

    private static CertificateVerdict OutOfTime(X509Certificate2[] certificates, DateTimeOffset now)
    {
        X509Certificate2 first = certificates.First(
            one => one.NotBefore.ToUniversalTime() > now || one.NotAfter.ToUniversalTime() < now);
        return CertificateVerdict.Refused(
            first.NotBefore.ToUniversalTime() > now
                ? $"the certificate {NameOf(first)} is not valid until {first.NotBefore.ToUniversalTime():u}: "
                    + "synchronize the clocks of both sides"
                : $"the certificate {NameOf(first)} expired at {first.NotAfter.ToUniversalTime():u}: enrol it again "
                    + "with 'swarm ca join'");
    }

    // The chain below the root must be a leaf followed only by issuer grants.
    private CertificateVerdict Read(X509Certificate2[] certificates)
    {
        List<CertificateFacts> facts = [];
        foreach (X509Certificate2 certificate in certificates)
        {
            bool isFirst = facts.Count == 0;
            if (!CertificateNames.TryRead(certificate, out Principal? who) || who.Swarm != trust.Swarm
                || isFirst == (who.Kind == PrincipalKind.Issuer))
            {
                return CertificateVerdict.Refused(
                    $"the certificate {NameOf(certificate)} has no valid name for this swarm");
            }

            facts.Add(CertificateFacts.Of(certificate, who));
        }

        IReadOnlyList<string> groups = CertificateNames.GroupsOf(certificates[0]);
        return groups.Count == 0 || certificates.Length == 1
            ? new CertificateVerdict(facts, CertificateKeys.DigestOf(certificates[0]), Reason: null) { Groups = groups }
            : CertificateVerdict.Refused(
                $"the certificate {NameOf(certificates[0])} has groups, which only the authority may grant, not a "
                + "issuing agent: get another with 'swarm ca user' where the authority's folder is");
    }

    private X509ChainPolicy Policy(X509Certificate2Collection intermediates, DateTimeOffset at)
    {
        X509ChainPolicy policy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
            VerificationTime = at.UtcDateTime,
            VerificationTimeIgnored = false,
        };
        policy.CustomTrustStore.AddRange(trust.Roots.ToArray());
        policy.ExtraStore.AddRange(intermediates.Take(MaxIntermediates).ToArray());
        return policy;
    }

    private static string NameOf(X509Certificate2 certificate)
    {
        try
        {
            return CertificateNames.TryRead(certificate, out Principal? who)
                ? $"of {who}" : $"'{Printable.Of(certificate.Subject, 80)}'";
        }
        catch (CryptographicException)
        {
            return "that was presented";
        }
    }
}
