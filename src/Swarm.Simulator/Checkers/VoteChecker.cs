using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// Checks that an honest member never votes for two batches in one ballot, never votes in a ballot that it has left,
/// and, except in single-vote mode, includes its highest commit vote in each ballot change.
/// </summary>
internal sealed class VoteChecker(AgreementMode mode)
{
    private readonly Dictionary<(MemberKey, Slot, int Ballot), (Digest Batch, VotePhase Last)> _votes = [];
    private readonly Dictionary<(MemberKey, Slot), int> _entered = [];
    private readonly Dictionary<(MemberKey, Slot), BallotMark> _locks = [];
    private readonly Dictionary<(MemberKey, Slot, int Ballot), BallotMark?> _changes = [];

    /// <summary>Checks a message that an honest agent signs or sends. Repeats must be identical.</summary>
    internal string? OnSent(SimProcess from, PeerMessage message) => message switch
    {
        PeerMessage.VoteCast cast => OnVote(from, cast.Vote),
        PeerMessage.Proposal proposal => OnVote(from, proposal.Vote),
        PeerMessage.BallotChanged changed => OnChange(changed.Change),
        _ => null,
    };

    private string? OnVote(SimProcess from, SignedVote vote)
    {
        if (vote.Voter != from.Self)
        {
            return $"{from.Self} votes in the name of {vote.Voter}";
        }

        var key = (vote.Voter, vote.Slot, vote.Ballot);
        if (_votes.TryGetValue(key, out (Digest Batch, VotePhase Last) before)
            && (before.Batch != vote.Batch || vote.Phase <= before.Last))
        {
            return before.Batch == vote.Batch ? null
                : $"{vote.Voter} votes for two batches in slot {vote.Slot}, ballot {vote.Ballot}";
        }

        _votes[key] = (vote.Batch, vote.Phase);

        if (_entered.GetValueOrDefault((vote.Voter, vote.Slot)) > vote.Ballot)
        {
            return $"{vote.Voter} votes in ballot {vote.Ballot} of slot {vote.Slot}, which it has left";
        }

        if (vote.Phase == VotePhase.Commit && mode != AgreementMode.SingleVote)
        {
            _locks[(vote.Voter, vote.Slot)] = new BallotMark(vote.Batch, vote.Ballot);
        }

        return null;
    }

    private string? OnChange(BallotChange change)
    {
        if (!_changes.TryAdd((change.Voter, change.Slot, change.Ballot), change.Lock))
        {
            return _changes[(change.Voter, change.Slot, change.Ballot)] == change.Lock ? null
                : $"{change.Voter} reports two locks when it enters ballot {change.Ballot} of slot {change.Slot}";
        }

        _entered[(change.Voter, change.Slot)] =
            Math.Max(change.Ballot, _entered.GetValueOrDefault((change.Voter, change.Slot)));
        bool isLocked = _locks.TryGetValue((change.Voter, change.Slot), out BallotMark mark);
        return !isLocked || change.Lock == mark ? null
            : $"{change.Voter} leaves its commit vote out when it enters ballot {change.Ballot} of slot {change.Slot}";
    }
}
