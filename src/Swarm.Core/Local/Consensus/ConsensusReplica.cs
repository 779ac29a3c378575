using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Consensus;

/// <summary>
/// One member's participation in all rounds of the current view. A new view cancels the rounds, because a slot belongs
/// to one epoch.
/// </summary>
internal sealed class ConsensusReplica(ReplicatedState state, BallotTimeout timeouts, EvidencePool evidence)
{
    // A member that lags in reading the log receives messages for slots beyond its own pipeline window.
    private const int SlotsBehind = 4;

    private readonly SortedDictionary<int, SortedDictionary<long, Round>> _rounds = [];
    private MemberKey _self;
    private int[]? _buckets;

    /// <summary>The buckets whose committees include this agent.</summary>
    internal IReadOnlyList<int> Buckets => _buckets ??=
        [.. Enumerable.Range(0, state.View.Buckets).Where(bucket => state.CommitteeOf(bucket).RankOf(_self) >= 0)];

    /// <summary>The number of ballots that timed out.</summary>
    internal long TimedOut { get; private set; }

    /// <summary>The number of rounds that this agent saw decide.</summary>
    internal long DecidedCount { get; private set; }

    /// <summary>The rounds that are not in the log yet.</summary>
    internal IEnumerable<Round> Open => _rounds.Values.SelectMany(rounds => rounds.Values);

    /// <summary>Discards all rounds, for a new view or a new incarnation.</summary>
    internal void Reset(MemberKey self)
    {
        _self = self;
        _rounds.Clear();
        _buckets = null;
    }

    /// <summary>Removes the rounds whose decisions are in the log.</summary>
    /// <param name="read">The decision that was just applied, if any.</param>
    /// <param name="now">The current time.</param>
    /// <param name="outbox">Receives the decision event, unless it was already reported from the votes.</param>
    internal void OnApplied(LogEntry.Assigned? read, Instant now, Outbox outbox)
    {
        if (read is { } decision
            && _rounds.GetValueOrDefault(decision.Slot.Bucket)?.GetValueOrDefault(decision.Slot.Number) is { } ended
            && ended.Began is not null)
        {
            ended.CheckForEquivocation(decision.Certificate);
            evidence.Collect(ended, _self, now);
            ReportDecided(ended, decision.Certificate.Ballot, decision.Batch.Items.Count, now, outbox);
        }

        foreach ((int bucket, SortedDictionary<long, Round> rounds) in _rounds)
        {
            long next = state.NextSlot(bucket).Number;
            int open = rounds.Count;
            while (rounds.Count > 0 && rounds.Keys.First() < next)
            {
                rounds.Remove(rounds.Keys.First());
            }

            if (rounds.Count < open && rounds.TryGetValue(next, out Round? first))
            {
                first.RestartTimer(now);
            }
        }
    }

    /// <summary>The rounds of a bucket that are not in the log yet, in order.</summary>
    internal IReadOnlyCollection<Round> OpenIn(int bucket) =>
        _rounds.TryGetValue(bucket, out SortedDictionary<long, Round>? rounds) ? rounds.Values : [];

    /// <summary>The round of the next slot of a bucket; null when this agent is not in its committee.</summary>
    internal Round? Next(int bucket) => Find(state.NextSlot(bucket));

    /// <summary>Handles a consensus message from another member of the current view.</summary>
    internal void OnMessage(MemberKey from, PeerMessage message, Instant now, Outbox outbox)
    {
        switch (message)
        {
            case PeerMessage.Proposal proposal:
                OnProposal(from, proposal, now, outbox);
                break;
            case PeerMessage.VoteCast cast:
                OnVote(from, cast, now, outbox);
                break;
            case PeerMessage.PreparesCollected collected:
                OnCollected(collected, now, outbox);
                break;
            case PeerMessage.BallotChanged changed:
                OnChange(from, changed, now, outbox);
                break;
            default:
                throw Invariant.Unreachable(message);
        }
    }

    /// <summary>Handles this member's own message once it is signed.</summary>
    internal void OnSigned(PeerMessage message, Instant now, Outbox outbox)
    {
        (Slot slot, MemberKey voter) = message switch
        {
            PeerMessage.Proposal proposal => (proposal.Slot, proposal.Vote.Voter),
            PeerMessage.VoteCast cast => (cast.Vote.Slot, cast.Vote.Voter),
            PeerMessage.BallotChanged changed => (changed.Change.Slot, changed.Change.Voter),
            _ => throw Invariant.Unreachable(message),
        };

        // Drop messages of an earlier incarnation, or for a round that a new view has cancelled.
        if (voter == _self && Find(slot) is { } round)
        {
            round.OnSigned(message, now, outbox);
            RecordProgress(round, now, outbox);
        }
    }

    /// <summary>Validates the proposals that were deferred until more of the log was applied.</summary>
    internal void ValidateDeferred(Instant now, Outbox outbox)
    {
        foreach (Round round in Open)
        {
            ValidateDeferred(round, now, outbox);
        }
    }

    /// <summary>Proposes in a round that this member leads. A forced batch takes precedence over a new one.</summary>
    internal void Propose(Round round, Func<Batch?> make, Instant now, Outbox outbox)
    {
        BallotChoice choice = round.Choice;
        Batch? batch = choice.Kind switch
        {
            BallotChoiceKind.Free => make() is { } made ? made with { Proposer = NameInBatch(_self) } : null,
            BallotChoiceKind.Forced => round.BatchOf(choice.Batch),
            _ => null,
        };
        if (batch is not null)
        {
            round.Propose(batch, batch.DigestIn(state.Views.Swarm, round.Slot), state.AppliedSequence, now, outbox);
        }
    }

    /// <summary>
    /// Times out ballots and resends messages. A proposer for which <paramref name="isLost"/> is true is replaced at
    /// once.
    /// </summary>
    internal void OnTick(Func<AgentId, bool> isLost, Instant now, Outbox outbox)
    {
        evidence.Publish(now, outbox);
        foreach (Round round in Open.Where(round => !round.IsDone && round.WaitingSince is not null))
        {
            MemberKey proposer = round.Committee.Proposer(round.Ballot);
            bool lost = proposer != _self && !round.HasPrepared && (round.HasProposerMovedOn || isLost(proposer.Agent));

            // The round may already be decided and waiting for earlier slots, without this member knowing.
            bool waits = round.HasCommitted && AheadOf(round.Slot) > 0;
            if (lost || (!waits && timeouts.HasExpired(round, _self, now.Since(round.WaitingSince!.Value))))
            {
                TimedOut++;
                outbox.Observe(new AgentEvent.RoundTimedOut(round.Slot, round.Ballot));
                round.ChangeBallot(round.Ballot + 1, now, outbox);
            }
            else if (now.Since(round.LastSentAt) > timeouts.ResendMicros(round, _self))
            {
                round.Resend(now, outbox);
            }
        }
    }

    private void OnProposal(MemberKey from, PeerMessage.Proposal proposal, Instant now, Outbox outbox)
    {
        if (Find(proposal.Slot) is not { } round || proposal.Ballot < round.Ballot)
        {
            return;
        }

        Digest digest = proposal.Batch.DigestIn(state.Views.Swarm, proposal.Slot);
        if (round.Context.Validate(proposal, from, digest) is { } problem)
        {
            outbox.Observe(new AgentEvent.PeerMisbehaved(from, problem));
            return;
        }

        round.OnProposal(proposal, now);
        RecordProgress(round, now, outbox);
        ValidateDeferred(round, now, outbox);
    }

    private void OnVote(MemberKey from, PeerMessage.VoteCast cast, Instant now, Outbox outbox)
    {
        if (cast.Vote.Voter != from || (cast.Vote.Phase == VotePhase.Commit && !cast.Vote.IsSigned))
        {
            outbox.Observe(
                new AgentEvent.PeerMisbehaved(from, "a vote on behalf of another member, or an unsigned commit"));
        }
        else if (Find(cast.Vote.Slot) is { } round)
        {
            round.OnVote(cast, now, outbox);
            RecordProgress(round, now, outbox);
        }
    }

    private void OnCollected(PeerMessage.PreparesCollected collected, Instant now, Outbox outbox)
    {
        if (Find(collected.Slot) is { } round)
        {
            round.OnCollected(collected, now, outbox);
            RecordProgress(round, now, outbox);
        }
    }

    private void OnChange(MemberKey from, PeerMessage.BallotChanged changed, Instant now, Outbox outbox)
    {
        BallotChange change = changed.Change;
        bool lockShown = change.Lock is not { } mark
            || (changed.Locked is { } locked && locked.DigestIn(state.Views.Swarm, change.Slot) == mark.Batch);
        if (change.Voter != from || change.Signature.IsEmpty || !lockShown)
        {
            outbox.Observe(new AgentEvent.PeerMisbehaved(
                from, "a ballot change that is not its own, is unsigned or omits its locked batch"));
        }
        else if (Find(change.Slot) is { } round)
        {
            round.OnChange(changed, now, outbox);

            // A proposer that has used up its allowance passes its ballot on, and no timer need run out for that.
            if (state.Views.RotatesProposers && round is { HasProposerMovedOn: true, HasPrepared: false, IsDone: false }
                && round.Deferred is null && from == round.Committee.Proposer(round.Ballot))
            {
                round.ChangeBallot(round.Ballot + 1, now, outbox);
            }
        }
    }

    private void ValidateDeferred(Round round, Instant now, Outbox outbox)
    {
        if (round.Deferred is not { } proposal
            || proposal.Basis > state.AppliedSequence
            || AheadOf(round.Slot) >= state.Views.Rules.Depth)
        {
            return;
        }

        round.TakeDeferred();
        if (proposal.Ballot == 0 && state.IsProposerStalling(round.Slot)
            && !proposal.Batch.Items.Any(state.Ledger.HasEffect))
        {
            // An honest proposer can lose the places under a limit to other buckets several times in a row.
            if (!state.Ledger.Ready.Limits.IsContended)
            {
                outbox.Observe(new AgentEvent.PeerMisbehaved(
                    proposal.Vote.Voter, "repeated proposals that have no effect while work is ready"));
            }

            round.ChangeBallot(1, now, outbox);
        }
        else if (proposal.Batch.Proposer != NameInBatch(proposal.Vote.Voter) && !round.Context.IsForced(proposal))
        {
            outbox.Observe(
                new AgentEvent.PeerMisbehaved(proposal.Vote.Voter, "a new batch that does not name its proposer"));
        }
        else if (round.Context.IsForced(proposal) || proposal.Batch.Items.Where(IsInMemory).All(IsValid))
        {
            round.Accept(proposal, now, outbox);
            RecordProgress(round, now, outbox);
        }
        else
        {
            outbox.Observe(new AgentEvent.PeerMisbehaved(
                proposal.Vote.Voter, "a proposal of work that was never ready, or for a member that cannot run it"));
        }
    }

    private MemberKey NameInBatch(MemberKey proposer) => state.Views.RotatesProposers ? proposer : default;

    // The attempt must have been ready at or after the proposer's basis. A later change is no reason to reject it,
    // because the state machine ignores stale assignments.
    private bool IsValid(BatchItem item) =>
        item.IsRevocation
            ? state.Ledger.IsOverdue(item.Activity, item.Attempt)
            : state.Ledger.WasReady(item.Activity, item.Attempt) && CanRun(item);

    // A campaign may have ended and been archived since the proposer's basis. Its assignments have no effect.
    private bool IsInMemory(BatchItem item) => !state.Ledger.Archive.HasLeft(item.Activity.Campaign);

    private bool CanRun(BatchItem item)
    {
        CampaignRecord campaign = state.Ledger.Find(item.Activity.Campaign)!;
        return state.View.Find(item.Winner.Agent) is { } winner && winner.Key == item.Winner
            && winner.Capabilities.WithWithdrawn.CanRun(winner.Agent, campaign.Owner, SpecOf(campaign, item));
    }

    // A later attempt may need more than the proposed one did. The state machine ignores the stale assignment anyway.
    private static ActivitySpec SpecOf(CampaignRecord campaign, BatchItem item) =>
        campaign.Activities[item.Activity.Index].Attempt == item.Attempt
            ? campaign.Spec(item.Activity.Index) : SizeTable.LeastOf(campaign.Graph.Activities[item.Activity.Index]);

    private void RecordProgress(Round round, Instant now, Outbox outbox)
    {
        evidence.Collect(round, _self, now);
        evidence.Publish(now, outbox);
        if (round.Decided is { } decided)
        {
            ReportDecided(round, decided.Ballot, round.DecidedBatch?.Items.Count ?? 0, now, outbox);
        }
    }

    private void ReportDecided(Round round, int ballot, int items, Instant now, Outbox outbox)
    {
        if (!round.IsReported)
        {
            round.IsReported = true;
            DecidedCount++;
            outbox.Observe(
                new AgentEvent.RoundDecided(round.Slot, ballot, items, now.Since(round.Began ?? now)));
        }
    }

    private long AheadOf(Slot slot) => slot.Number - state.NextSlot(slot.Bucket).Number;

    /// <summary>
    /// Gets or creates the round of a slot; null if this agent is not in its committee or the slot is outside the
    /// window.
    /// </summary>
    internal Round? Find(Slot slot)
    {
        if (slot.Epoch != state.View.Epoch || (uint)slot.Bucket >= (uint)state.View.Buckets)
        {
            return null;
        }

        long ahead = AheadOf(slot);
        Committee committee = state.CommitteeOf(slot.Bucket);
        if (ahead < 0 || ahead >= state.Views.Rules.Depth + SlotsBehind || committee.RankOf(_self) < 0)
        {
            return null;
        }

        if (!_rounds.TryGetValue(slot.Bucket, out SortedDictionary<long, Round>? rounds))
        {
            _rounds[slot.Bucket] = rounds = [];
        }

        if (!rounds.TryGetValue(slot.Number, out Round? round))
        {
            RoundContext seat = new(state.Views.Swarm, slot, state.CommitteeOf(slot), _self, state.Views.Rules.Mode);
            rounds[slot.Number] = round = new Round(seat);
        }

        return round;
    }
}
