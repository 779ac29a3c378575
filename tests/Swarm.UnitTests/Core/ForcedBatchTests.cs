using Swarm.Core.Local.Appends;
using Swarm.Core.Local.Consensus;
using Swarm.Core.Local.Membership;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Model;
using Swarm.Simulation.ModelChecking;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>
/// A batch that a new ballot is forced to adopt was validated by an honest member that had applied more of the log, so
/// members must not blame the proposer for it (simulator small seed 2976).
/// </summary>
public sealed class ForcedBatchTests
{
    private const int Voter = 2;

    private readonly CommitteeFixture _committees = new();
    private readonly Outbox _outbox = new();

    [Fact]
    public void A_forced_batch_with_unknown_work_is_prepared()
    {
        Receive(Proposal(isLocked: true));

        Assert.Contains(_outbox.Effects, effect => effect is Effect.Send
        {
            Message: PeerMessage.VoteCast { Vote: { Phase: VotePhase.Prepare, Ballot: 1 } },
        });
        Assert.DoesNotContain(_outbox.Effects, effect => effect is Effect.Observe);
    }

    [Fact]
    public void The_same_batch_is_refused_when_it_is_not_forced()
    {
        Receive(Proposal(isLocked: false));

        Assert.Contains(
            _outbox.Effects, effect => effect is Effect.Observe { Event: AgentEvent.PeerMisbehaved });
        Assert.DoesNotContain(_outbox.Effects, effect => effect is Effect.Send);
    }

    private void Receive(PeerMessage.Proposal proposal)
    {
        CoreSettings settings = _committees.Settings;
        ConsensusReplica replica = new(
            _committees.State,
            new BallotTimeout(settings, _committees.State, new FailureDetector(settings)),
            new EvidencePool(settings, _committees.State, new AppendTracker(settings)));
        replica.Reset(_committees.At(Voter));
        replica.OnMessage(proposal.Vote.Voter, proposal, default, _outbox);
    }

    // The batch names the second attempt, but only the first is ready on this member.
    private PeerMessage.Proposal Proposal(bool isLocked)
    {
        Slot slot = _committees.Slot;
        ActivityId activity = _committees.Batches[0].Items[0].Activity;
        Batch batch = new([new BatchItem(activity, Attempt.First.Next, _committees.At(0))]);
        Digest digest = batch.DigestIn(_committees.State.Views.Swarm, slot);
        BallotMark mark = new(digest, 0);
        MemberKey proposer = _committees.Committee.Proposer(1);
        BallotChange[] changes =
        [
            .. Enumerable.Range(0, 3).Select(rank => new BallotChange(
                slot,
                1,
                isLocked ? mark : null,
                isLocked ? [mark] : [],
                _committees.At(rank),
                MessageTable.Signature)),
        ];
        SignedVote vote = new(slot, 1, VotePhase.Prepare, digest, proposer, MessageTable.Signature);
        return new PeerMessage.Proposal(slot, 1, 0, batch, vote, changes);
    }
}
