using Swarm.Core.Primitives;

namespace Swarm.Core.Messages;

/// <summary>A ring committee member's vote for a proposal. A quorum of these votes installs the rings.</summary>
/// <param name="Epoch">The view's epoch.</param>
/// <param name="Rings">The digest of the proposal, which covers its generation.</param>
/// <param name="Voter">The voter.</param>
/// <param name="Signature">The voter's signature; empty until signed.</param>
public sealed record RingVote(long Epoch, Digest Rings, MemberKey Voter, ReadOnlyMemory<byte> Signature);
