using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Consensus;

/// <summary>One member's state for deciding one slot, after PBFT (Castro, Liskov, OSDI 1999).</summary>
/// <remarks>
/// A ballot has two voting phases, prepare and commit. Two quorums of ceil((n + f + 1) / 2) share at least f + 1
/// members, so at least one correct member, and two different batches cannot both win. The next ballot replaces a
/// silent proposer. A member that may have contributed to a decision is locked on its batch and reports the lock in its
/// ballot change. A message that needs a signature first goes to the host as a draft, and is sent and counted when it
/// returns.
/// </remarks>
internal sealed class Round(RoundContext context)
{
    private const int MaxSeen = 16;

    // With two or three members f is 0, so a single ballot change is followed. The cap leaves room for later ballots.
    private const int MaxFollowedBallot = int.MaxValue / 2;

    private readonly VoteTable _proposals = new();
    private readonly VoteTable _prepares = new();
    private readonly VoteTable _commits = new();
    private readonly BallotChangeSet _changes = new();
    private readonly SortedDictionary<Digest, Batch> _batches = [];
    private readonly SortedDictionary<Digest, int> _seen = [];
    private readonly List<PeerMessage> _sent = [];
    private readonly List<EquivocationProof> _equivocations = [];
    private BallotMark? _lock;

    internal RoundContext Context => context;

    internal Slot Slot => context.Slot;

    internal Committee Committee => context.Committee;

    /// <summary>The current ballot. This member never votes in a lower one again.</summary>
    internal int Ballot { get; private set; }

    /// <summary>
    /// Whether this ballot's proposer has moved to a later ballot, and so will not propose in this one.
    /// </summary>
    internal bool HasProposerMovedOn => _changes.IsBeyond(Committee.Proposer(Ballot), Ballot);

    /// <summary>When the ballot timer started; null if it is not running.</summary>
    internal Instant? WaitingSince { get; private set; }

    /// <summary>When this member last sent a message in this ballot.</summary>
    internal Instant LastSentAt { get; private set; }

    /// <summary>When the round started at this member.</summary>
    internal Instant? Began { get; private set; }

    /// <summary>The proposal that waits for validation until more of the log is applied.</summary>
    internal PeerMessage.Proposal? Deferred { get; private set; }

    /// <summary>Whether this member prepared a batch in this ballot.</summary>
    internal bool HasPrepared { get; private set; }

    /// <summary>Whether this member locked on a batch in this ballot and sent its commit.</summary>
    internal bool HasCommitted { get; private set; }

    /// <summary>Whether this member proposed in this ballot.</summary>
    internal bool HasProposed { get; private set; }

    /// <summary>The certificate of the decision, once there is one.</summary>
    internal Certificate? Decided { get; private set; }

    /// <summary>When this member learned the decision.</summary>
    internal Instant DecidedAt { get; private set; }

    /// <summary>Whether the decision event was emitted.</summary>
    internal bool IsReported { get; set; }

    /// <summary>
    /// Since when this member may append the decision: all earlier slots are in the log or in flight.
    /// </summary>
    internal Instant? DueSince { get; set; }

    /// <summary>Whether this member appended the decision, successfully or not.</summary>
    internal bool IsWritten { get; set; }

    /// <summary>Whether this member has prepared a batch in any ballot, or knows the decision.</summary>
    internal bool IsInProgress => _batches.Count > 0 || Decided is not null;

    /// <summary>The batches that this member prepared, any of which may be decided.</summary>
    internal IEnumerable<Batch> PreparedBatches => _batches.Values;

    /// <summary>
    /// Whether this member knows a decision and can stop sending. A member that has moved past the deciding ballot
    /// keeps participating: it may be the only one that knows the decision, and be unable to append it.
    /// </summary>
    internal bool IsDone => Decided is { } decided && decided.Ballot >= Ballot;

    /// <summary>The decided batch; null when this member knows only its digest.</summary>
    internal Batch? DecidedBatch => Decided is { } decided ? BatchOf(decided.Batch) : null;

    /// <summary>Whether this member is the ballot's proposer and has not proposed yet.</summary>
    internal bool IsMyTurn => context.ProposesIn(Ballot) && !HasProposed && !IsDone;

    /// <summary>The constraint on this member's proposal in the current ballot.</summary>
    internal BallotChoice Choice =>
        Ballot == 0 ? BallotChoice.Free : BallotChoice.Of(_changes.In(Ballot), Committee.Quorum, context.Mode);

    /// <summary>Starts the ballot timer unless it is running.</summary>
    internal void StartTimer(Instant now)
    {
        WaitingSince ??= now;
        Began ??= now;
    }

    /// <summary>Restarts the timer if this member has committed and was waiting for earlier slots.</summary>
    internal void RestartTimer(Instant now) => WaitingSince = HasCommitted ? now : WaitingSince;

    /// <summary>Stops the timer if nothing was proposed, because there is no longer anything to decide.</summary>
    internal void StopTimerIfIdle()
    {
        if (!HasPrepared && !HasProposed && Deferred is null && _lock is null)
        {
            WaitingSince = null;
        }
    }

    /// <summary>Finds a batch by its digest; null if this member has not received it.</summary>
    internal Batch? BatchOf(Digest digest) =>
        _batches.GetValueOrDefault(digest)
            ?? (Deferred?.Vote.Batch == digest ? Deferred.Batch : _changes.BatchOf(digest));

    /// <summary>Returns and clears the equivocation proofs found since the last call.</summary>
    internal IReadOnlyList<EquivocationProof> TakeEquivocations()
    {
        if (_equivocations.Count == 0)
        {
            return [];
        }

        EquivocationProof[] found = [.. _equivocations];
        _equivocations.Clear();
        return found;
    }

    /// <summary>Proposes a batch in this member's ballot.</summary>
    internal void Propose(Batch batch, Digest digest, ulong basis, Instant now, Outbox outbox)
    {
        Invariant.That(IsMyTurn, "a member proposes once in its own turn");
        HasProposed = true;
        StartTimer(now);
        SignedVote vote = context.Draft(Ballot, context.FirstPhase, digest);
        IReadOnlyList<BallotChange> justification = Ballot == 0 ? [] : _changes.In(Ballot);
        context.Sign(new PeerMessage.Proposal(Slot, Ballot, basis, batch, vote, justification), vote, outbox);
    }

    /// <summary>
    /// Defers a well-formed proposal until it can be validated. A second, different proposal proves equivocation.
    /// </summary>
    internal void OnProposal(PeerMessage.Proposal proposal, Instant now)
    {
        StartTimer(now);
        AddEvidence(_proposals.Add(proposal.Vote));
        if (proposal.Ballot > Ballot || (proposal.Ballot == Ballot && !HasPrepared))
        {
            Deferred = proposal;
        }
    }

    /// <summary>Returns and clears the deferred proposal.</summary>
    internal PeerMessage.Proposal? TakeDeferred()
    {
        PeerMessage.Proposal? deferred = Deferred;
        Deferred = null;
        return deferred;
    }

    /// <summary>Votes for a validated proposal.</summary>
    internal void Accept(PeerMessage.Proposal proposal, Instant now, Outbox outbox)
    {
        if (proposal.Ballot < Ballot || IsDone || (proposal.Ballot == Ballot && HasPrepared))
        {
            return;
        }

        Enter(proposal.Ballot, now);
        Prepare(proposal);
        SignedVote vote = context.Draft(Ballot, context.FirstPhase, proposal.Vote.Batch);
        PeerMessage.VoteCast cast = new(vote, proposal.Vote.Signature);
        if (context.Mode == AgreementMode.AllToAll)
        {
            Count(vote);
            Send(cast, now, outbox);
        }
        else
        {
            context.Sign(cast, vote, outbox);
        }

        Advance(Ballot, vote.Batch, now, outbox);
    }

    internal void OnVote(PeerMessage.VoteCast cast, Instant now, Outbox outbox)
    {
        SignedVote vote = cast.Vote;
        if (Committee.RankOf(vote.Voter) < 0 || (!vote.IsSigned && context.Mode != AgreementMode.AllToAll))
        {
            return;
        }

        Began ??= now;
        if (!cast.ProposerSignature.IsEmpty)
        {
            AddEvidence(_proposals.Add(cast.ProposalOf(Committee)));
        }

        Count(vote);
        Advance(vote.Ballot, vote.Batch, now, outbox);
    }

    /// <summary>Handles a quorum of prepares forwarded by the collector.</summary>
    internal void OnCollected(PeerMessage.PreparesCollected collected, Instant now, Outbox outbox)
    {
        foreach (SignedVote vote in collected.Prepares.Where(vote => vote.IsSigned && collected.Contains(vote)))
        {
            if (Committee.RankOf(vote.Voter) >= 0)
            {
                Count(vote);
            }
        }

        Advance(collected.Ballot, collected.Batch, now, outbox);
    }

    /// <summary>
    /// Compares a certificate's votes with those that this member received. When votes go only to the proposer, the log
    /// is the only place where its equivocation shows: it cannot have committed one batch and proposed another.
    /// </summary>
    internal void CheckForEquivocation(Certificate decision)
    {
        foreach (SignedVote vote in decision.Commits)
        {
            AddEvidence(
                _proposals.FindEquivocation(vote) ?? _prepares.FindEquivocation(vote)
                    ?? _commits.FindEquivocation(vote));
        }
    }

    /// <summary>Handles a ballot change, and follows once f + 1 members are in a later ballot.</summary>
    internal void OnChange(PeerMessage.BallotChanged changed, Instant now, Outbox outbox)
    {
        if (Committee.RankOf(changed.Change.Voter) < 0 || changed.Change.Ballot is < 1 or > MaxFollowedBallot)
        {
            return;
        }

        _changes.Add(changed);
        int reached = _changes.ReachedBy(Committee.Quorum.Faults + 1);
        if (reached > Ballot)
        {
            ChangeBallot(reached, now, outbox);
        }
    }

    /// <summary>Abandons the current proposer and enters a later ballot.</summary>
    internal void ChangeBallot(int ballot, Instant now, Outbox outbox)
    {
        Enter(ballot, now);
        BallotChange change = new(
            Slot, ballot, _lock, [.. _seen.Select(seen => new BallotMark(seen.Key, seen.Value))], context.Self,
            default);
        context.Sign(new PeerMessage.BallotChanged(change, _lock is { } mark ? BatchOf(mark.Batch) : null), outbox);
    }

    /// <summary>Counts and sends this member's own message once it is signed.</summary>
    internal void OnSigned(PeerMessage message, Instant now, Outbox outbox)
    {
        switch (message)
        {
            case PeerMessage.Proposal proposal when proposal.Ballot == Ballot && !IsDone:
                Prepare(proposal);
                Send(proposal, now, outbox);
                Advance(Ballot, proposal.Vote.Batch, now, outbox);
                break;
            case PeerMessage.VoteCast cast:
                Count(cast.Vote);
                Send(cast, now, outbox);
                Advance(cast.Vote.Ballot, cast.Vote.Batch, now, outbox);
                break;
            case PeerMessage.BallotChanged changed when changed.Change.Ballot == Ballot:
                _changes.Add(changed);
                Send(changed, now, outbox);
                break;
            default:
                // A later ballot superseded the message, and its ballot change accounts for it.
                break;
        }
    }

    /// <summary>Resends this ballot's messages. The protocol retransmits, so the transport need not.</summary>
    internal void Resend(Instant now, Outbox outbox)
    {
        LastSentAt = now;
        foreach (PeerMessage message in _sent)
        {
            context.Broadcast(message, outbox);
        }
    }

    private void Send(PeerMessage message, Instant now, Outbox outbox)
    {
        LastSentAt = now;
        _sent.Add(message);
        context.Send(message, outbox);
    }

    private void Enter(int ballot, Instant now)
    {
        Invariant.That(ballot >= Ballot, "a member never goes back to an earlier ballot");
        if (ballot > Ballot)
        {
            Ballot = ballot;
            HasPrepared = false;
            HasProposed = false;
            HasCommitted = false;
            Deferred = null;
            WaitingSince = now;
            LastSentAt = now;
            _sent.Clear();
            _proposals.Enter(ballot);
            _prepares.Enter(ballot);
            _commits.Enter(ballot);
        }

        StartTimer(now);
    }

    private void Prepare(PeerMessage.Proposal proposal)
    {
        Digest digest = proposal.Vote.Batch;
        HasPrepared = true;
        _batches[digest] = proposal.Batch;
        _seen[digest] = Ballot;
        if (_seen.Count > MaxSeen)
        {
            Digest oldest = _seen.Where(seen => seen.Key != _lock?.Batch).MinBy(seen => seen.Value).Key;
            _seen.Remove(oldest);
            _batches.Remove(oldest);
        }

        AddEvidence(_proposals.Add(proposal.Vote));
        Count(proposal.Vote);
    }

    private void Count(SignedVote vote) =>
        AddEvidence((vote.Phase == VotePhase.Prepare ? _prepares : _commits).Add(vote));

    private void AddEvidence(EquivocationProof? found)
    {
        if (found is not null)
        {
            _equivocations.Add(found);
        }
    }

    private void Advance(int ballot, Digest batch, Instant now, Outbox outbox)
    {
        // Commit only the batch that this member prepared in this ballot. Committing another would be equivocation.
        if (ballot == Ballot && !HasCommitted && _seen.GetValueOrDefault(batch, -1) == ballot
            && _prepares.HasQuorum(ballot, batch, Committee.Quorum))
        {
            Lock(batch, now, outbox);
        }

        bool isNewer = Decided is not { } decided || decided.Ballot < ballot;
        if (isNewer && _commits.HasQuorum(ballot, batch, Committee.Quorum))
        {
            Decided = new Certificate(Slot, ballot, batch, _commits.For(ballot, batch, Committee.Quorum));
            DecidedAt = now;
        }
    }

    // Once locked, this member proposes and prepares no other batch unless a quorum shows that this one was not
    // decided.
    private void Lock(Digest batch, Instant now, Outbox outbox)
    {
        Invariant.That(context.Mode != AgreementMode.SingleVote, "single-vote mode has no locks");
        HasCommitted = true;
        _lock = new BallotMark(batch, Ballot);
        if (context.Mode == AgreementMode.Collector && context.ProposesIn(Ballot))
        {
            IReadOnlyList<SignedVote> votes = _prepares.For(Ballot, batch, Committee.Quorum);
            Send(new PeerMessage.PreparesCollected(Slot, Ballot, batch, votes), now, outbox);
        }

        SignedVote vote = context.Draft(Ballot, VotePhase.Commit, batch);
        context.Sign(new PeerMessage.VoteCast(vote, default), vote, outbox);
    }
}
