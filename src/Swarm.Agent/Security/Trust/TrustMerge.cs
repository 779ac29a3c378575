using System.Security.Cryptography.X509Certificates;
using Swarm.Agent.Security.Certificates;

namespace Swarm.Agent.Security.Trust;

/// <summary>Combines the trust lists that two copies of one CA have signed, so that no revocation is lost.</summary>
internal static class TrustMerge
{
    /// <summary>The list that supersedes both: one of the two if possible, or else a new one.</summary>
    /// <exception cref="SwarmException">The other copy has a newer key.</exception>
    internal static SignedTrust Of(SignedTrust own, SignedTrust other, Func<TrustBundle, SignedTrust> sign)
    {
        (TrustBundle mine, TrustBundle theirs) = (own.Bundle, other.Bundle);
        if (own.Text == other.Text || theirs.Swarm != mine.Swarm || !other.IsSignedBy(mine.Roots))
        {
            return own;
        }

        if (!Has(mine, theirs.Roots[^1]))
        {
            throw new SwarmException(
                ErrorCode.PeerRefused,
                "another copy of the CA has rotated its key: use that copy, or move this folder away and run "
                + "'swarm ca restore'");
        }

        // A rotation that this copy has begun or finished is never undone.
        bool takesTheirs =
            theirs.Version > mine.Version && Has(theirs, mine.Roots[^1]) && theirs.Roots.All(root => Has(mine, root))
            && other.IsSignedBy([mine.Roots[^1]]);
        (SignedTrust kept, TrustBundle rest) = takesTheirs ? (other, mine) : (own, theirs);
        TrustBundle bundle = kept.Bundle;
        Revocation[] missing =
        [
            .. rest.Revocations.Where(one => one.At >= CertificateAuthority.CreatedAt(bundle.Roots[0])
                && !bundle.Revocations.Any(known => SubjectOf(known) == SubjectOf(one) && known.At >= one.At)),
        ];
        SavedAuthority? saved = new[] { bundle.Saved, rest.Saved }.OfType<SavedAuthority>()
            .MaxBy(one => ((bundle with { Saved = one }).IsSaved, one.At));
        return missing.Length == 0 && saved == bundle.Saved && bundle.Version > rest.Version ? kept : sign(bundle with
        {
            Version = Math.Max(mine.Version, theirs.Version) + 1,
            Revocations = [.. bundle.Revocations.ExceptBy(missing.Select(SubjectOf), SubjectOf), .. missing],
            Saved = saved,
        });
    }

    private static bool Has(TrustBundle bundle, X509Certificate2 root) =>
        bundle.Roots.Any(one => TrustBundle.FingerprintOf(one) == TrustBundle.FingerprintOf(root));

    private static (PrincipalKind, string, string?) SubjectOf(Revocation one) => (one.Kind, one.Name, one.Serial);
}
