using Swarm.Core.Primitives;

namespace Swarm.Core.Messages;

/// <summary>
/// The trust list of a linked site. The host has checked that the version and roots are those of the list.
/// </summary>
/// <param name="List">The signed list, which the core does not read.</param>
/// <param name="Version">Its version.</param>
/// <param name="Roots">The digests of its root certificates.</param>
public sealed record SiteTrust(string List, long Version, IReadOnlyList<Digest> Roots)
{
    /// <summary>One digest of all roots, by which an invitation identifies its site.</summary>
    public Digest Authority =>
        Roots.Aggregate(new CanonicalBytes("swarm site authority 1"), (bytes, root) => bytes.Add(root)).Digest();
}
