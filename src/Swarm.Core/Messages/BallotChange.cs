using Swarm.Core.Primitives;

namespace Swarm.Core.Messages;

/// <summary>
/// A member's message on entering a new ballot (PBFT's view change): a promise not to vote in lower ballots, and its
/// votes so far.
/// </summary>
/// <param name="Slot">The slot.</param>
/// <param name="Ballot">The ballot that it enters.</param>
/// <param name="Lock">Its highest commit vote, or null.</param>
/// <param name="Seen">For each batch that it prepared, the highest ballot in which it did.</param>
/// <param name="Voter">The sender.</param>
/// <param name="Signature">The sender's signature; empty until signed.</param>
public sealed record BallotChange(
    Slot Slot,
    int Ballot,
    BallotMark? Lock,
    IReadOnlyList<BallotMark> Seen,
    MemberKey Voter,
    ReadOnlyMemory<byte> Signature);
