using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Byzantine;

/// <summary>
/// Proposes different batches to two sides and sends each side matching votes. If a quorum commits to the second batch,
/// it appends that decision.
/// </summary>
/// <param name="deceivedGroups">How many recipient groups get the second batch; may be all.</param>
/// <param name="votesForAll">Whether every member gets both votes, the false one first.</param>
/// <param name="signer">Signs the altered messages.</param>
/// <param name="twist">Derives the second batch; null for one with a different winner.</param>
internal sealed class Equivocator(
    int deceivedGroups, bool votesForAll, ByzantineSigner signer, Func<SimProcess, Batch, Batch>? twist = null)
        : IByzantineBehaviour
{
    private readonly Dictionary<(Slot Slot, int Ballot), Fork> _forks = [];

    /// <inheritdoc/>
    public IEnumerable<Effect.Send> Rewrite(SimProcess sender, Effect.Send message)
    {
        bool isOtherSide = RecipientGroups.Of(message.To) < deceivedGroups;
        return message.Message switch
        {
            PeerMessage.Proposal proposal => Propose(sender, message, proposal, isOtherSide),
            PeerMessage.VoteCast cast => Vote(sender, message, cast, isOtherSide),
            PeerMessage.PreparesCollected collected when isOtherSide => [Collect(sender, message, collected)],
            _ => [message],
        };
    }

    /// <inheritdoc/>
    public void OnReceived(SimProcess sender, PeerMessage message)
    {
        if (message is PeerMessage.VoteCast { Vote: { Phase: VotePhase.Commit } vote }
            && _forks.TryGetValue((vote.Slot, vote.Ballot), out Fork? fork)
            && vote.Batch == fork.OtherDigest)
        {
            fork.Commits.TryAdd(sender.Self, signer.Sign(sender, vote with { Voter = sender.Self }));
            if (fork.Commits.TryAdd(vote.Voter, vote) && fork.Commits.Count == signer.QuorumSeenBy(sender))
            {
                Certificate proof = new(vote.Slot, vote.Ballot, vote.Batch, [.. fork.Commits.Values]);
                signer.Write(sender, new LogEntry.Assigned(vote.Slot, fork.Other, proof));
            }
        }
    }

    private IEnumerable<Effect.Send> Propose(
        SimProcess sender, Effect.Send send, PeerMessage.Proposal proposal, bool isOtherSide)
    {
        if (!_forks.TryGetValue((proposal.Slot, proposal.Ballot), out Fork? fork))
        {
            Batch other = (twist ?? Twist)(sender, proposal.Batch) with { Proposer = proposal.Batch.Proposer };
            Digest digest = other.DigestIn(sender.Core.Queries.Swarm, proposal.Slot);
            _forks[(proposal.Slot, proposal.Ballot)] = fork = new Fork(proposal.Vote.Batch, other, digest);
        }

        SignedVote vote = signer.Sign(sender, proposal.Vote with { Batch = fork.OtherDigest });
        Effect.Send twisted = send with { Message = proposal with { Batch = fork.Other, Vote = vote } };
        yield return fork.Tell(sender, isOtherSide ? twisted : send, isOtherSide);
    }

    private IEnumerable<Effect.Send> Vote(
        SimProcess sender, Effect.Send send, PeerMessage.VoteCast cast, bool isOtherSide)
    {
        SignedVote vote = cast.Vote;
        if (!_forks.TryGetValue((vote.Slot, vote.Ballot), out Fork? fork) || vote.Batch != fork.True)
        {
            yield return send;
            yield break;
        }

        SignedVote opposite = signer.Sign(sender, vote with { Batch = fork.OtherDigest });
        Effect.Send other = send with { Message = cast with { Vote = opposite } };
        if (votesForAll || isOtherSide)
        {
            yield return fork.Tell(sender, other, isOther: true);
        }

        if (votesForAll || !isOtherSide)
        {
            yield return fork.Tell(sender, send, isOther: false);
        }
    }

    // It cannot forge the other members' signatures, so it uses its own.
    private Effect.Send Collect(SimProcess sender, Effect.Send send, PeerMessage.PreparesCollected collected) =>
        _forks.TryGetValue((collected.Slot, collected.Ballot), out Fork? fork) && collected.Batch == fork.True
            ? send with
            {
                Message = collected with
                {
                    Batch = fork.OtherDigest,
                    Prepares =
                    [
                        .. collected.Prepares.Select(
                            vote => signer.Sign(sender, vote with { Batch = fork.OtherDigest })),
                    ],
                },
            }
            : send;

    // A different batch: with another winner, one assignment fewer, or a winner that is not a member.
    private static Batch Twist(SimProcess sender, Batch batch)
    {
        if (batch.Items.Count == 0)
        {
            return batch;
        }

        IReadOnlyList<Member> members = sender.Core.Queries.View.Members;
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
    private sealed record Fork(Digest True, Batch Other, Digest OtherDigest)
    {
        private bool _isTrueSent;
        private bool _isOtherSent;

        /// <summary>The commit votes for the second batch.</summary>
        internal Dictionary<MemberKey, SignedVote> Commits { get; } = [];

        /// <summary>Counts an equivocation once both batches have been sent.</summary>
        internal Effect.Send Tell(SimProcess sender, Effect.Send send, bool isOther)
        {
            bool wasEquivocation = _isTrueSent && _isOtherSent;
            _isTrueSent |= !isOther;
            _isOtherSent |= isOther;
            bool isEquivocation = _isTrueSent && _isOtherSent && True != OtherDigest;
            sender.Agent.Equivocations += isEquivocation && !wasEquivocation ? 1 : 0;
            return send;
        }
    }
}
