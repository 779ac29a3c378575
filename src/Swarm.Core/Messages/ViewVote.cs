using Swarm.Core.Primitives;

namespace Swarm.Core.Messages;

/// <summary>A member's vote for the next view. A quorum of these votes installs the view.</summary>
/// <param name="Epoch">The epoch of the proposed view.</param>
/// <param name="View">The digest of the proposed view.</param>
/// <param name="Voter">The voter.</param>
/// <param name="Signature">The voter's signature; empty until signed.</param>
public sealed record ViewVote(long Epoch, Digest View, MemberKey Voter, ReadOnlyMemory<byte> Signature);
