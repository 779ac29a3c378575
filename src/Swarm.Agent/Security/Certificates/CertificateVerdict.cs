namespace Swarm.Agent.Security.Certificates;

/// <summary>The result of validating a certificate chain.</summary>
/// <param name="Chain">The chain from the leaf up to, but excluding, the root; empty if rejected.</param>
/// <param name="Key">The digest of the leaf's key.</param>
/// <param name="Reason">The reason for rejection; null if accepted.</param>
internal sealed record CertificateVerdict(IReadOnlyList<CertificateFacts> Chain, Digest Key, string? Reason)
{
    /// <summary>The groups of a user.</summary>
    internal IReadOnlyList<string> Groups { get; init; } = [];

    /// <summary>The fingerprint of the chain's root; null if unknown.</summary>
    internal Digest? Root { get; init; }

    /// <summary>The subject; null if rejected.</summary>
    internal Principal? Who => Chain.Count > 0 ? Chain[0].Who : null;

    internal static CertificateVerdict Refused(string reason) => new([], default, reason);
}
