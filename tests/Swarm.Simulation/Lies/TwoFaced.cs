using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Lies;

/// <summary>
/// Proposes different batches to two sides and sends each side matching votes. If a quorum commits to the second batch,
/// it appends that decision.
/// </summary>
/// <param name="faces">How many recipient groups get the second batch; may be all.</param>
/// <param name="votesForAll">Whether every member gets both votes, the false one first.</param>
/// <param name="pen">Signs the altered messages.</param>
/// <param name="twist">Derives the second batch; null for one with a different winner.</param>
internal sealed class TwoFaced(
    int faces, bool votesForAll, Pen pen, Func<SimProcess, Batch, Batch>? twist = null) : ILie
{
    private readonly Dictionary<(Slot Slot, int Ballot), Story> _stories = [];

    /// <inheritdoc/>
    public IEnumerable<Effect.Send> Tell(SimProcess liar, Effect.Send word)
    {
        bool isOtherSide = Faces.Of(word.To) < faces;
        return word.Message switch
        {
            PeerMessage.Proposal proposal => Propose(liar, word, proposal, isOtherSide),
            PeerMessage.VoteCast cast => Vote(liar, word, cast, isOtherSide),
            PeerMessage.PreparesCollected collected when isOtherSide => [Collect(liar, word, collected)],
            _ => [word],
        };
    }

    /// <inheritdoc/>
    public void Hear(SimProcess liar, PeerMessage word)
    {
        if (word is PeerMessage.VoteCast { Vote: { Phase: VotePhase.Commit } vote }
            && _stories.TryGetValue((vote.Slot, vote.Ballot), out Story? story)
            && vote.Batch == story.OtherDigest)
        {
            story.Commits.TryAdd(liar.Self, pen.Sign(liar, vote with { Voter = liar.Self }));
            if (story.Commits.TryAdd(vote.Voter, vote) && story.Commits.Count == pen.QuorumSeenBy(liar))
            {
                Certificate proof = new(vote.Slot, vote.Ballot, vote.Batch, [.. story.Commits.Values]);
                pen.Write(liar, new LogEntry.Assigned(vote.Slot, story.Other, proof));
            }
        }
    }

    private IEnumerable<Effect.Send> Propose(
        SimProcess liar, Effect.Send word, PeerMessage.Proposal proposal, bool isOtherSide)
    {
        if (!_stories.TryGetValue((proposal.Slot, proposal.Ballot), out Story? story))
        {
            Batch other = (twist ?? Twist)(liar, proposal.Batch);
            Digest digest = other.DigestIn(liar.Core.Queries.Swarm, proposal.Slot);
            _stories[(proposal.Slot, proposal.Ballot)] = story = new Story(proposal.Vote.Batch, other, digest);
        }

        SignedVote vote = pen.Sign(liar, proposal.Vote with { Batch = story.OtherDigest });
        Effect.Send twisted = word with { Message = proposal with { Batch = story.Other, Vote = vote } };
        yield return story.Tell(liar, isOtherSide ? twisted : word, isOtherSide);
    }

    private IEnumerable<Effect.Send> Vote(
        SimProcess liar, Effect.Send word, PeerMessage.VoteCast cast, bool isOtherSide)
    {
        SignedVote vote = cast.Vote;
        if (!_stories.TryGetValue((vote.Slot, vote.Ballot), out Story? story) || vote.Batch != story.True)
        {
            yield return word;
            yield break;
        }

        SignedVote opposite = pen.Sign(liar, vote with { Batch = story.OtherDigest });
        Effect.Send other = word with { Message = cast with { Vote = opposite } };
        if (votesForAll || isOtherSide)
        {
            yield return story.Tell(liar, other, isOther: true);
        }

        if (votesForAll || !isOtherSide)
        {
            yield return story.Tell(liar, word, isOther: false);
        }
    }

    // It cannot forge the other members' signatures, so it uses its own.
    private Effect.Send Collect(SimProcess liar, Effect.Send word, PeerMessage.PreparesCollected collected) =>
        _stories.TryGetValue((collected.Slot, collected.Ballot), out Story? story) && collected.Batch == story.True
            ? word with
            {
                Message = collected with
                {
                    Batch = story.OtherDigest,
                    Prepares =
                    [
                        .. collected.Prepares.Select(vote => pen.Sign(liar, vote with { Batch = story.OtherDigest })),
                    ],
                },
            }
            : word;

    // A different batch: with another winner, one assignment fewer, or a winner that is not a member.
    private static Batch Twist(SimProcess liar, Batch batch)
    {
        if (batch.Items.Count == 0)
        {
            return batch;
        }

        IReadOnlyList<Member> members = liar.Core.Queries.View.Members;
        BatchItem first = batch.Items[0];
        MemberKey winner = members[(int)((uint)first.Activity.Index % (uint)members.Count)].Key;
        if (first.Activity.Index % 4 == 3)
        {
            winner = winner with { Incarnation = new Incarnation(winner.Incarnation.Sequence + 1_000_000) };
        }

        return winner == first.Winner
            ? new Batch([.. batch.Items.Skip(1)])
            : new Batch([first with { Winner = winner }, .. batch.Items.Skip(1)]);
    }

    /// <summary>The two batches of one ballot.</summary>
    private sealed record Story(Digest True, Batch Other, Digest OtherDigest)
    {
        private bool _isTrueTold;
        private bool _isOtherTold;

        /// <summary>The commit votes for the second batch.</summary>
        internal Dictionary<MemberKey, SignedVote> Commits { get; } = [];

        /// <summary>Counts an equivocation once both batches have been sent.</summary>
        internal Effect.Send Tell(SimProcess liar, Effect.Send word, bool isOther)
        {
            bool wasLie = _isTrueTold && _isOtherTold;
            _isTrueTold |= !isOther;
            _isOtherTold |= isOther;
            bool isLie = _isTrueTold && _isOtherTold && True != OtherDigest;
            liar.Agent.Contradictions += isLie && !wasLie ? 1 : 0;
            return word;
        }
    }
}
