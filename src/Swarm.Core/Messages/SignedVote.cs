using Swarm.Core.Primitives;

namespace Swarm.Core.Messages;

/// <summary>One member's vote in a round.</summary>
/// <param name="Slot">The slot.</param>
/// <param name="Ballot">The ballot, from 0.</param>
/// <param name="Phase">The voting phase.</param>
/// <param name="Batch">The digest of the batch.</param>
/// <param name="Voter">The voter.</param>
/// <param name="Signature">
/// The voter's signature, verified before it reaches the core; empty for a prepare that only its connection
/// authenticates.
/// </param>
public sealed record SignedVote(
    Slot Slot, int Ballot, VotePhase Phase, Digest Batch, MemberKey Voter, ReadOnlyMemory<byte> Signature)
{
    /// <summary>Whether the vote is signed, and so can be forwarded as evidence.</summary>
    public bool IsSigned => !Signature.IsEmpty;
}
