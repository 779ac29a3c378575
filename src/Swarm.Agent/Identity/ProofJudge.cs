using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Swarm.Core.Authorisation;

namespace Swarm.Agent.Identity;

/// <summary>Verifies a certificate chain and its holder's signature over a statement.</summary>
internal sealed class ProofJudge
{
    private const int MaxKnown = 1_024;

    private readonly ConcurrentDictionary<Digest, ShownCertificates> _known = [];

    /// <summary>The signed bytes: the lines joined by newlines.</summary>
    internal static byte[] Statement(params ReadOnlySpan<string> lines) =>
        Encoding.UTF8.GetBytes(string.Join('\n', lines));

    /// <summary>Identifies the signer of a statement. On failure, returns no owner and a doubt.</summary>
    /// <param name="proof">The certificates and signature.</param>
    /// <param name="statement">The signed bytes.</param>
    /// <param name="follow">Validates the chain.</param>
    /// <param name="verdict">The validation result.</param>
    internal CampaignOwner Judge(
        OwnerProof proof,
        byte[] statement,
        Func<ShownCertificates, CertificateVerdict> follow,
        out CertificateVerdict verdict)
    {
        try
        {
            ShownCertificates shown = Read(proof.Certificates);
            verdict = follow(shown);
            if (verdict.Reason is { } reason)
            {
                return Doubted(reason, out verdict);
            }

            if (!shown.HasSigned(statement, proof.Signature.Span))
            {
                return Doubted($"the signature of {verdict.Who} is invalid", out verdict);
            }

            Keep(shown);
            return OwnerOf(verdict);
        }
        catch (CryptographicException e)
        {
            return Doubted($"the certificate cannot be read ({e.Message})", out verdict);
        }
    }

    // Parsing certificates costs more than verifying a signature, and users repeat them, so they are cached.
    private ShownCertificates Read(IReadOnlyList<ReadOnlyMemory<byte>> certificates)
    {
        Digest name = Digest.Of([.. certificates.SelectMany(one => Digest.Of(one.Span).ToArray())]);
        return _known.TryGetValue(name, out ShownCertificates? known)
            ? known : new ShownCertificates(name, certificates);
    }

    // Only verified chains are cached, so that an unauthenticated caller cannot fill the cache.
    private void Keep(ShownCertificates shown)
    {
        if (_known.Count >= MaxKnown)
        {
            _known.Clear();
        }

        _known.TryAdd(shown.Name, shown);
    }

    /// <summary>The owner that a validated certificate identifies.</summary>
    internal static CampaignOwner OwnerOf(CertificateVerdict verdict) => verdict.Who!.Kind == PrincipalKind.User
        ? new CampaignOwner(verdict.Who.Name, verdict.Groups) : CampaignOwner.Local;

    /// <summary>An unverified owner, with the reason.</summary>
    internal static CampaignOwner Doubted(string reason, out CertificateVerdict verdict)
    {
        verdict = CertificateVerdict.Refused(reason);
        return CampaignOwner.Nobody with { Doubt = reason };
    }
}
