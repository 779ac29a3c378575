using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Consensus;

/// <summary>The votes of one phase of one ballot. Only each voter's first vote counts.</summary>
internal sealed class VoteSet
{
    private readonly List<SignedVote> _votes = [];

    /// <summary>Adds a vote unless its voter has already voted.</summary>
    /// <returns>An equivocation proof if the two votes conflict.</returns>
    internal EquivocationProof? Add(SignedVote vote)
    {
        if (Of(vote.Voter) is not null)
        {
            return FindEquivocation(vote);
        }

        _votes.Add(vote);
        return null;
    }

    /// <summary>An equivocation proof if the vote conflicts with its voter's stored vote.</summary>
    internal EquivocationProof? FindEquivocation(SignedVote vote) =>
        Of(vote.Voter) is { } before && new EquivocationProof(before, vote) is { Problem: null } both ? both : null;

    /// <summary>The vote of a member, or null.</summary>
    internal SignedVote? Of(MemberKey voter) => _votes.Find(vote => vote.Voter == voter);

    /// <summary>The first quorum of votes for a batch, in arrival order.</summary>
    internal IReadOnlyList<SignedVote> For(Digest batch, Quorum quorum) =>
        [.. _votes.Where(vote => vote.Batch == batch).Take(quorum.Size)];

    internal bool HasQuorum(Digest batch, Quorum quorum)
    {
        int count = 0;
        foreach (SignedVote vote in _votes)
        {
            count += vote.Batch == batch ? 1 : 0;
        }

        return count >= quorum.Size;
    }
}
