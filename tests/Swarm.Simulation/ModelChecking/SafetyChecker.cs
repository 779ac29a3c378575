using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Simulation.ModelChecking;

/// <summary>
/// Checks a state for safety: the sent votes decide at most one batch, and so do the members that receive them.
/// </summary>
internal sealed class SafetyChecker(
    CommitteeFixture committees, MessageTable vocabulary, IReadOnlyList<MemberStateSpace?> locals,
    ExplorerOptions options)
{
    private const int Quorum = 3;

    /// <summary>Returns the violation, or null.</summary>
    internal string? Check(GlobalState state)
    {
        ExploredMessage[] votes =
            [.. state.Sent.Select(message => vocabulary.Messages[message])
                .Where(message => message.From != options.ByzantineRank)
            .Where(message => message.Message is PeerMessage.VoteCast or PeerMessage.Proposal)];
        return VotesTwice(votes)
            ?? DecidedTwice(state, [.. votes.Where(message => VoteOf(message).Phase == VotePhase.Commit)]);
    }

    private static SignedVote VoteOf(ExploredMessage message) => message.Message switch
    {
        PeerMessage.VoteCast cast => cast.Vote,
        PeerMessage.Proposal proposal => proposal.Vote,
        _ => throw Invariant.Unreachable(message.Message),
    };

    // Preparing one batch and committing another is equivocation too.
    private static string? VotesTwice(ExploredMessage[] votes)
    {
        IGrouping<(int, int), ExploredMessage>? twice = votes
            .GroupBy(message => (message.From, VoteOf(message).Ballot))
            .FirstOrDefault(group => group.Select(message => VoteOf(message).Batch).Distinct().Count() > 1);
        return twice is null ? null : $"member {twice.Key.Item1} votes for two batches in ballot {twice.Key.Item2}";
    }

    private string? DecidedTwice(GlobalState state, ExploredMessage[] commits)
    {
        HashSet<Digest> decided = [];
        int byzantineVotes = options.ByzantineRank < 0 ? 0 : 1;
        foreach (IGrouping<(int Ballot, Digest Batch), ExploredMessage> group in commits.GroupBy(
            message => (VoteOf(message).Ballot, VoteOf(message).Batch)))
        {
            int voters =
                group.Select(message => VoteOf(message).Voter).Distinct().Count(committees.Committee.Members.Contains);
            bool isQuorum = voters + byzantineVotes >= Quorum;
            if (isQuorum)
            {
                decided.Add(group.Key.Batch);
            }

            for (int rank = 0; rank < CommitteeFixture.Members; rank++)
            {
                if (locals[rank] is { } own && Decides(own, state.Locals[rank], rank, [.. group], group.Key))
                {
                    if (!isQuorum)
                    {
                        return $"member {rank} decides in ballot {group.Key.Ballot} by {voters + byzantineVotes} votes";
                    }

                    decided.Add(group.Key.Batch);
                }
            }
        }

        return decided.Count > 1 ? $"{decided.Count} batches are decided" : null;
    }

    // Whether a member decides after receiving these commits and the Byzantine member's.
    private bool Decides(MemberStateSpace own, int state, int rank, IReadOnlyList<ExploredMessage> commits,
        (int Ballot, Digest Batch) what)
    {
        IEnumerable<ExploredMessage> received = commits.Where(message => message.From != rank);
        if (options.ByzantineRank >= 0)
        {
            MemberKey byzantine = committees.At(options.ByzantineRank);
            SignedVote vote = new(
                committees.Slot, what.Ballot, VotePhase.Commit, what.Batch, byzantine, MessageTable.Signature);
            received = received.Append(vocabulary.Of(options.ByzantineRank, new PeerMessage.VoteCast(vote, default)));
        }

        foreach (ExploredMessage message in received)
        {
            state = own.Step(state, message.Id).Next;
        }

        return own[state].Decided == what.Batch;
    }
}
