using System.Security.Cryptography.X509Certificates;
using Swarm.Agent.Security.Certificates;

namespace Swarm.Agent.Security.Trust;

/// <summary>
/// A swarm's trust list: its root certificates (two during a key rotation) and revocations. It is public, signed by the
/// CA and spread by gossip.
/// </summary>
internal sealed record TrustBundle
{
    /// <summary>The maximum number of revocations.</summary>
    internal const int MaxRevocations = 10_000;

    /// <summary>The trust domain.</summary>
    internal required string Swarm { get; init; }

    /// <summary>The swarm's display name.</summary>
    internal required string Title { get; init; }

    /// <summary>The version, starting at 1. The highest version wins.</summary>
    internal required long Version { get; init; }

    /// <summary>
    /// Whether the founder generated the CA for itself. Such a CA is valid on one host, among agents that know the
    /// swarm's secret.
    /// </summary>
    internal required bool IsThrowaway { get; init; }

    /// <summary>The root certificates, newest last.</summary>
    internal required IReadOnlyList<X509Certificate2> Roots { get; init; }

    internal required IReadOnlyList<Revocation> Revocations { get; init; }

    /// <summary>The finished key rotations, newest last. Releases up to 0.2.0 neither write nor read them.</summary>
    internal IReadOnlyList<RetiredTrust> Retired { get; init; } = [];

    /// <summary>What <c>swarm ca save</c> left, or null. Releases up to 0.3.0 pass it on without reading it.</summary>
    internal SavedAuthority? Saved { get; init; }

    /// <summary>Whether <see cref="Saved"/> has the key that signs now.</summary>
    internal bool IsSaved => Saved?.Root == FingerprintOf(Roots[^1]).ToString();

    /// <summary>Whether an agent's name was revoked at some time. It may have enrolled again since.</summary>
    internal bool HasRevoked(string agent) =>
        Revocations.Any(one => one.Kind == PrincipalKind.Agent && one.Name == agent);

    /// <summary>A certificate's digest, which tokens use to pin the CA.</summary>
    internal static Digest FingerprintOf(X509Certificate2 certificate) => Digest.Of(certificate.RawDataMemory.Span);
}
