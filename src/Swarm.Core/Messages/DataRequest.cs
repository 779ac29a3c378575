using Swarm.Core.Authorisation;

namespace Swarm.Core.Messages;

/// <summary>A request for content, identified by digest or by a path at an agent.</summary>
/// <param name="Number">The request number, unique within an incarnation.</param>
/// <param name="Digest">The digest, if known.</param>
/// <param name="At">The path at an agent, if the digest is not known.</param>
/// <param name="SizeBytes">The size, or 0 if unknown.</param>
public sealed record DataRequest(long Number, Digest? Digest, DataRef.At? At, long SizeBytes)
{
    /// <summary>
    /// The producing activity, or null if unknown. It is used locally to find likely holders in the log, and is not
    /// sent to peers.
    /// </summary>
    public ActivityId? Producer { get; init; }

    /// <summary>
    /// Whether only the total size at <see cref="At"/> is wanted, for a bid. The holder then hashes nothing, and its
    /// offer has no digest.
    /// </summary>
    public bool IsSizeOnly { get; init; }

    /// <summary>
    /// The user who reads <see cref="At"/>, or null if unknown. Only the holder can tell where the path's links lead.
    /// </summary>
    public CampaignOwner? Reader { get; init; }

    /// <summary>The paths to which <see cref="At"/> must not lead, because it is read for another site.</summary>
    public IReadOnlyList<string>? KeptPaths { get; init; }

    /// <summary>The same in all requests of one wait for a pending offer; 0 if no such offer is wanted.</summary>
    public long WaitId { get; init; }

    /// <summary>Whether the holder may answer with a <see cref="DataOffer.Refusal"/>.</summary>
    public bool TakesRefusal { get; init; }
}
