using Swarm.Core.Local.Appends;
using Swarm.Core.Local.Consensus;
using Swarm.Core.Messages;
using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Scheduling;

/// <summary>
/// Schedules work by auction. It sends this agent's bids, collects other members' bids for the buckets that it proposes
/// in, opens rounds, and appends decisions. It waits for a tick only if a message was lost or a member is slow.
/// </summary>
internal sealed class AuctionScheduler(
    CoreSettings settings,
    ReplicatedState state,
    BidBuilder bids,
    ConsensusReplica consensus,
    AppendTracker appends,
    PolicyQuestions? questions)
{
    private readonly CustomOrder? _order = questions is null ? null : new(state, questions);
    private readonly SlotPipeline _pipeline = new(settings, state, consensus);
    private readonly DecisionWriter _writer = new(settings, state, consensus, appends);
    private readonly SortedDictionary<int, BidCollector> _collectors = [];
    private readonly SortedDictionary<int, SentBid> _sent = [];
    private bool _isDirty;
    private long _readySeen;
    private long _readyAnswered;
    private bool _hasChanged;
    private Instant _activeUntil;
    private AgentId _lastWinner;

    /// <summary>The bids behind the latest assignments that this agent proposed.</summary>
    internal RecentBids Recent { get; } = new();

    /// <summary>
    /// Whether ready work may be waiting for a short timer. A backlog that has stood still for a resend interval is
    /// not: it moves on a log entry, or on a timer for which the idle tick is fine enough.
    /// </summary>
    internal bool IsActive(Instant now) => state.Ledger.Ready.Count > 0
        && (_hasChanged || now < _activeUntil || _collectors.Values.Any(collector => now < collector.WaitsUntil));

    /// <summary>Marks the bids for recomputation.</summary>
    internal void Invalidate() => _isDirty = true;

    /// <summary>Marks the bids for recomputation if an applied entry affects this member or made work ready.</summary>
    internal void OnApplied(ApplyResult applied, MemberKey self)
    {
        _isDirty |= applied.AffectsBidsOf(self, bids.BidsForAll) || state.Ledger.Ready.Revision != _readySeen;
        _hasChanged |= state.Ledger.Ready.Revision != _readySeen || applied.Opened.Count + applied.Closed.Count > 0;
        _readySeen = state.Ledger.Ready.Revision;
        if (state.Views.RotatesProposers && applied.Decided is { Slot: var slot })
        {
            _isDirty |= _sent.GetValueOrDefault(slot.Bucket)?.HasReached(RecipientsOf(slot.Bucket)) == false;

            // Bidders do not send their bids again to a proposer that has the next term too.
            if (slot.EndsTerm && state.CommitteeOf(slot).Proposer(0) == self
                && state.CommitteeOf(slot.Next).Proposer(0) != self)
            {
                _collectors.GetValueOrDefault(slot.Bucket)?.DropOlderBids();
            }
        }
    }

    /// <summary>Marks the bids for resending if this member has signed a move to another proposer.</summary>
    internal void OnSigned(PeerMessage message) =>
        _isDirty |= message is PeerMessage.BallotChanged && state.Views.RotatesProposers;

    /// <summary>The activity for which this agent keeps memory or accelerators, if any.</summary>
    internal ActivityId? Reserved => bids.Reservation?.Activity;

    /// <summary>The bids known here for a bucket.</summary>
    internal IEnumerable<(MemberKey Bidder, Bid Bid)> BidsIn(int bucket) =>
        _collectors.GetValueOrDefault(bucket)?.Bids ?? [];

    /// <summary>Resets the state for a new view.</summary>
    internal void Reset()
    {
        _collectors.Clear();
        _sent.Clear();
        _pipeline.Reset();
        _isDirty = _hasChanged = true;
    }

    /// <summary>Handles a bid, and reports the bidder if the bid is provably false.</summary>
    internal void OnBid(MemberKey bidder, PeerMessage.BidSubmitted message, Instant now, Outbox outbox)
    {
        Bid bid = message.Bid;
        if ((uint)bid.Bucket >= (uint)state.View.Buckets)
        {
            return;
        }

        if (CollectorOf(bid.Bucket).Add(bidder, bid) is { } falseClaim)
        {
            outbox.Observe(new AgentEvent.PeerMisbehaved(bidder, falseClaim));
        }
        else if (message.IsPassedOver && bid.Items.Any(item => IsComplaintValid(item, bidder, now)))
        {
            // Start the ballot timer. Few members wait for work that few can run, and a reachable proposer is replaced
            // only when f + 1 time out.
            consensus.Next(bid.Bucket)?.StartTimer(now);
        }
    }

    /// <summary>Handles a holder's reply to a size query. Replies to other data requests are ignored.</summary>
    internal void OnDataReply(AgentId from, PeerMessage.DataReply offered, Instant now) =>
        _isDirty |= bids.Costs.Sizes.OnReply(from, offered, now);

    /// <summary>Records that the inputs of an activity were staged at this agent.</summary>
    internal void OnStaged(ActivityId activity) =>
        bids.Costs.OnStaged(state.Ledger.Find(activity.Campaign)!, activity.Index);

    /// <summary>Records an applied assignment.</summary>
    internal void OnOpened(ActivityId activity, MemberKey winner, MemberKey self)
    {
        int bucket = RendezvousHash.Bucket(activity, state.View);
        CampaignRecord campaign = state.Ledger.Find(activity.Campaign)!;
        if (campaign.IsReuseCheck(activity.Index))
        {
            return;
        }

        _lastWinner = winner.Agent;
        ActivitySpec spec = campaign.Spec(activity.Index);
        Resources needs = state.View.Find(winner.Agent)?.Capabilities.HeldBy(spec) ?? spec.HeldResources;
        _collectors.GetValueOrDefault(bucket)?.Record(activity, winner.Agent, Recent);
        _collectors.GetValueOrDefault(bucket)?.OnOpened(activity, winner, needs);
        _sent.GetValueOrDefault(bucket)?.OnOpened(winner == self, needs.MilliCores);
        if (winner == self)
        {
            bids.OnAssigned();
        }
    }

    /// <summary>Bids, proposes and appends whatever is due.</summary>
    internal void Work(MemberKey self, bool acceptsWork, Func<AgentId, bool> isLost, Instant now, Outbox outbox)
    {
        _activeUntil = _hasChanged ? now.Plus(settings.RepeatMicros) : _activeUntil;
        _hasChanged = false;
        bids.Costs.Expire(now);
        if (_order?.Refresh(now) ?? true)
        {
            BidAndPropose(self, acceptsWork, isLost, now, outbox);
        }

        _writer.Write(self, now, outbox);
        questions?.Send(outbox);
    }

    private void BidAndPropose(MemberKey self, bool acceptsWork, Func<AgentId, bool> isLost, Instant now, Outbox outbox)
    {
        if (_isDirty && bids.HasWork(self, now) && !AreSentBidsCurrent(acceptsWork, now))
        {
            _readyAnswered = state.Ledger.Ready.Revision;
            Func<int, int> promised = bucket => PromisedTo(bucket, now);
            foreach (OwnBid own in bids.Build(self, acceptsWork, promised, now))
            {
                // Without biddable work, send a bid only to withdraw budget that the bucket still counts on.
                if (own.IsAwaited || PromisedTo(own.Bid.Bucket, now) > own.Bid.BudgetMilliCores)
                {
                    SendBid(own, self, now, outbox);
                }
            }

            bids.Costs.Sizes.Send(self, outbox);
        }

        SlotPipeline.BatchFactory make = (bucket, open) =>
        {
            (state.Policy as RoundRobinPolicy)?.ResumeAfter(open.Values
                .Where(item => !item.IsRevocation).Select(item => item.Winner.Agent).LastOrDefault(_lastWinner));
            return CollectorOf(bucket).BuildBatch(bucket, open, isLost, now);
        };
        foreach (int bucket in consensus.Buckets)
        {
            _pipeline.Propose(bucket, make, now, outbox);
        }

        _isDirty = false;
    }

    // Whether the bids already sent suffice. Many short runs end between two decisions, and the cores that they free do
    // not matter while most of the offered budget is unused. They do if long work, which may need them all, is next.
    private bool AreSentBidsCurrent(bool acceptsWork, Instant now)
    {
        if (!bids.AreRunsBrief || bids.WasNextWorkLong || !acceptsWork || state.Policy.BindsEarly
            || _readyAnswered != state.Ledger.Ready.Revision)
        {
            return false;
        }

        for (int bucket = 0; bucket < state.View.Buckets; bucket++)
        {
            if (state.Ledger.Ready.HasAdmittedIn(bucket)
                && (!_sent.TryGetValue(bucket, out SentBid? sent)
                    || !sent.IsMostlyUnused
                    || !sent.HasReached(RecipientsOf(bucket))
                    || now.Since(sent.At) >= settings.RepeatMicros))
            {
                return false;
            }
        }

        foreach ((int bucket, SentBid sent) in _sent)
        {
            if (sent.ExpectsProposal && state.Ledger.Ready.HasAdmittedIn(bucket))
            {
                consensus.Next(bucket)?.StartTimer(now);
            }
        }

        return true;
    }

    // The next term's proposer opens its first slot while the last ones of this term are open, so it needs bids early.
    private (MemberKey Proposer, MemberKey Successor) RecipientsOf(int bucket)
    {
        Slot next = state.NextSlot(bucket);
        Committee committee = state.CommitteeOf(next);
        MemberKey proposer = committee.Proposer(consensus.Next(bucket)?.Ballot ?? 0);
        MemberKey coming = state.CommitteeOf(next with { Number = next.Number + state.Views.Rules.Depth }).Proposer(0);
        return (proposer, coming == committee.Proposer(0) ? proposer : coming);
    }

    private void SendBid(OwnBid own, MemberKey self, Instant now, Outbox outbox)
    {
        int bucket = own.Bid.Bucket;
        (MemberKey proposer, MemberKey successor) = RecipientsOf(bucket);

        // In a large swarm most decisions concern other members, and the proposer knows its own assignments.
        (Slot, int, long, long) news = bids.BidsForAll
            ? (state.NextSlot(bucket), own.Bid.Items.Count, own.Revision, own.PriceRevision)
            : (default, 0, own.Revision, own.PriceRevision);
        SentBid? before = _sent.GetValueOrDefault(bucket);
        Instant? owedSince = own.ExpectsAssignment ? before?.OverdueSince ?? now : null;
        bool isPassedOver = owedSince is { } since && now.Since(since) >= settings.RepeatMicros;
        if (before is not null && before.HasReached((proposer, successor)) && before.IsSameAs(own.Bid, news)
            && !isPassedOver && now.Since(before.At) < settings.RepeatMicros)
        {
            return;
        }

        Bid bid = own.Bid with { Items = [.. own.Bid.Items] };
        SentBid sent = new(proposer, bid)
        {
            At = now,
            Successor = successor,
            Revision = news,
            IsComplete = own.IsComplete,
            ExpectsProposal = own.ExpectsProposal,
            OverdueSince = isPassedOver ? now : owedSince,
        };
        if (before is not null)
        {
            sent.Replace(before, state.Ledger, now);
        }

        _sent[bucket] = sent;
        IReadOnlyList<MemberKey> recipients = isPassedOver ? state.CommitteeOf(bucket).Members
            : successor == proposer ? [proposer] : [proposer, successor];
        foreach (MemberKey recipient in recipients)
        {
            if (recipient == self)
            {
                CollectorOf(bucket).Add(self, bid);
            }
            else
            {
                outbox.Send(recipient.Agent, new PeerMessage.BidSubmitted(bid, isPassedOver));
            }
        }

        if (own.ExpectsProposal)
        {
            consensus.Next(bucket)?.StartTimer(now);
        }
    }

    private BidCollector CollectorOf(int bucket)
    {
        if (!_collectors.TryGetValue(bucket, out BidCollector? collector))
        {
            _collectors[bucket] = collector =
                new BidCollector(settings, state, questions is null ? null : new CustomChoices(questions));
        }

        return collector;
    }

    private int PromisedTo(int bucket, Instant now) =>
        _sent.GetValueOrDefault(bucket)?.PromisedAt(now, state.Ledger) ?? 0;

    // Whether the log confirms that the bidder could have been assigned this by now. Otherwise one Byzantine complaint
    // could depose every proposer.
    private bool IsComplaintValid(BidItem item, MemberKey bidder, Instant now)
    {
        if (!state.Ledger.IsReady(item.Activity, item.Attempt)
            || state.Ledger.GetQuarantineReason(item.Activity, bidder.Agent) is not null
            || state.View.Find(bidder.Agent) is not { } member)
        {
            return false;
        }

        CampaignRecord campaign = state.Ledger.Find(item.Activity.Campaign)!;
        ActivitySpec spec = campaign.Spec(item.Activity.Index);
        long waited = state.Clock.EstimateMicros(now) - campaign.Activities[item.Activity.Index].ReadyMicros;
        long free = member.Capabilities.Total.MilliCores - state.Ledger.HeldMilliCores(bidder.Agent);
        return waited >= settings.RepeatMicros / 2
            && state.Ledger.Ready.Limits.HasRoom(campaign, item.Activity.Index)
            && (free >= spec.Resources.MilliCores || member.Capabilities.Submits(spec))
            && member.Capabilities.CanRun(bidder.Agent, campaign.Owner, spec);
    }
}
