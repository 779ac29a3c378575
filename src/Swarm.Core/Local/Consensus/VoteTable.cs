using Swarm.Core.Messages;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Consensus;

/// <summary>The votes of one phase in one round, for a window of ballots around the current one.</summary>
internal sealed class VoteTable
{
    private const int PastBallots = 4;
    private const int FutureBallots = 64;

    private readonly SortedDictionary<int, VoteSet> _ballots = [];
    private int _ballot;

    /// <summary>Adds a vote if its ballot is within the window.</summary>
    /// <returns>An equivocation proof if the vote conflicts with an earlier one.</returns>
    internal EquivocationProof? Add(SignedVote vote) =>
        vote.Ballot >= _ballot - PastBallots && vote.Ballot <= _ballot + FutureBallots
            ? In(vote.Ballot).Add(vote) : null;

    /// <summary>An equivocation proof if the vote conflicts with its voter's stored vote.</summary>
    internal EquivocationProof? FindEquivocation(SignedVote vote) =>
        _ballots.GetValueOrDefault(vote.Ballot)?.FindEquivocation(vote);

    /// <summary>Advances to a later ballot and drops the ballots that leave the window.</summary>
    internal void Enter(int ballot)
    {
        _ballot = ballot;
        while (_ballots.Count > 0 && _ballots.Keys.First() < ballot - PastBallots)
        {
            _ballots.Remove(_ballots.Keys.First());
        }
    }

    internal bool HasQuorum(int ballot, Digest batch, Quorum quorum) =>
        _ballots.GetValueOrDefault(ballot)?.HasQuorum(batch, quorum) ?? false;

    /// <summary>A quorum of votes for a batch.</summary>
    internal IReadOnlyList<SignedVote> For(int ballot, Digest batch, Quorum quorum) =>
        _ballots.GetValueOrDefault(ballot)?.For(batch, quorum) ?? [];

    private VoteSet In(int ballot)
    {
        if (!_ballots.TryGetValue(ballot, out VoteSet? set))
        {
            _ballots[ballot] = set = new VoteSet();
        }

        return set;
    }
}
