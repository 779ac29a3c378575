using Swarm.Core.Consensus;
using Swarm.Core.Ledger;
using Swarm.Core.Membership;

namespace Swarm.Core.Scheduling;

/// <summary>
/// Schedules work by auction. It sends this agent's bids, collects other members' bids for the buckets that it proposes
/// in, opens rounds, and appends decisions. It waits for a tick only if a message was lost or a member is slow.
/// </summary>
internal sealed class Marketplace(
    CoreSettings settings, LogFold fold, BidMaker bids, ConsensusReplica consensus, AppendTable appends)
{
    private readonly Pipeline _pipeline = new(settings, fold, consensus);
    private readonly DecisionWriter _writer = new(settings, fold, consensus, appends);
    private readonly SortedDictionary<int, BidBook> _books = [];
    private readonly SortedDictionary<int, SaidBid> _said = [];
    private bool _isTouched;
    private long _readySeen;
    private long _readyAnswered;

    /// <summary>Marks the bids for recomputation.</summary>
    internal void Touch() => _isTouched = true;

    /// <summary>Marks the bids for recomputation if an applied entry affects this member or made work ready.</summary>
    internal void OnFolded(FoldNews news, MemberKey self)
    {
        _isTouched |= news.Concerns(self, bids.IsAskedAll) || fold.Ledger.Ready.Revision != _readySeen;
        _readySeen = fold.Ledger.Ready.Revision;
    }

    /// <summary>The activity for which this agent keeps memory or accelerators, if any.</summary>
    internal ActivityId? Reserved => bids.Reservation?.Activity;

    /// <summary>The bids known here for a bucket.</summary>
    internal IEnumerable<(MemberKey Bidder, Bid Bid)> BidsIn(int bucket) =>
        _books.GetValueOrDefault(bucket)?.Bids ?? [];

    /// <summary>Resets the state for a new view.</summary>
    internal void Reset()
    {
        _books.Clear();
        _said.Clear();
        _pipeline.Reset();
        _isTouched = true;
    }

    /// <summary>Handles a bid, and reports the bidder if the bid is provably false.</summary>
    internal void OnBid(MemberKey bidder, PeerMessage.BidMade made, Instant now, Outbox outbox)
    {
        Bid bid = made.Bid;
        if ((uint)bid.Bucket >= (uint)fold.View.Buckets)
        {
            return;
        }

        if (BookOf(bid.Bucket).Add(bidder, bid) is { } lie)
        {
            outbox.Observe(new AgentEvent.PeerMisbehaved(bidder, lie));
        }
        else if (made.IsPassedOver && bid.Items.Any(item => IsOwed(item, bidder, now)))
        {
            // Start the ballot timer. Few members wait for work that few can run, and a reachable proposer is replaced
            // only when f + 1 time out.
            consensus.Next(bid.Bucket)?.Expect(now);
        }
    }

    /// <summary>Handles a holder's reply to a size query. Replies to other data requests are ignored.</summary>
    internal void OnOffered(AgentId from, PeerMessage.Offered offered, Instant now) =>
        _isTouched |= bids.Costs.Sizes.OnAnswer(from, offered, now);

    /// <summary>Records that the inputs of an activity were staged at this agent.</summary>
    internal void OnStaged(ActivityId activity) =>
        bids.Costs.OnStaged(fold.Ledger.Find(activity.Campaign)!, activity.Index);

    /// <summary>Records an applied assignment.</summary>
    internal void OnOpened(ActivityId activity, MemberKey winner, MemberKey self)
    {
        int bucket = Spread.Bucket(activity, fold.View);
        CampaignRecord campaign = fold.Ledger.Find(activity.Campaign)!;
        if (campaign.IsReuseCheck(activity.Index))
        {
            return;
        }

        Resources needs = campaign.Spec(activity.Index).Resources;
        _books.GetValueOrDefault(bucket)?.OnOpened(activity, winner, needs);
        _said.GetValueOrDefault(bucket)?.OnOpened(winner == self, needs.MilliCores);
        if (winner == self)
        {
            bids.OnGiven();
        }
    }

    /// <summary>Bids, proposes and appends whatever is due.</summary>
    internal void Trade(MemberKey self, bool takesWork, Func<AgentId, bool> isLost, Instant now, Outbox outbox)
    {
        bids.Costs.Expire(now);
        if (_isTouched && bids.IsAsked(self, now) && !IsSaid(takesWork, now))
        {
            _readyAnswered = fold.Ledger.Ready.Revision;
            Func<int, int> promised = bucket => PromisedTo(bucket, now);
            foreach (OwnBid own in bids.Make(self, takesWork, promised, now))
            {
                // Without biddable work, send a bid only to withdraw budget that the bucket still counts on.
                if (own.IsAsked || PromisedTo(own.Bid.Bucket, now) > own.Bid.BudgetMilliCores)
                {
                    Say(own, self, now, outbox);
                }
            }

            bids.Costs.Sizes.Send(outbox);
        }

        Pipeline.Maker make = (bucket, open) => BookOf(bucket).Make(bucket, open, isLost, now);
        foreach (int bucket in consensus.Seats)
        {
            _pipeline.Propose(bucket, make, now, outbox);
        }

        _isTouched = false;
        _writer.Write(self, now, outbox);
    }

    // Whether the bids already sent suffice. Many short runs end between two decisions, and the cores that they free do
    // not matter while most of the offered budget is unused.
    private bool IsSaid(bool takesWork, Instant now)
    {
        if (!bids.AreRunsBrief || !takesWork || _readyAnswered != fold.Ledger.Ready.Revision)
        {
            return false;
        }

        for (int bucket = 0; bucket < fold.View.Buckets; bucket++)
        {
            if (fold.Ledger.Ready.HasAdmittedIn(bucket)
                && (!_said.TryGetValue(bucket, out SaidBid? said)
                    || !said.IsAmple
                    || said.Proposer != ProposerOf(bucket)
                    || now.Since(said.At) >= settings.RepeatMicros))
            {
                return false;
            }
        }

        foreach ((int bucket, SaidBid said) in _said)
        {
            if (said.IsHopeful && fold.Ledger.Ready.HasAdmittedIn(bucket))
            {
                consensus.Next(bucket)?.Expect(now);
            }
        }

        return true;
    }

    private MemberKey ProposerOf(int bucket) =>
        fold.CommitteeOf(bucket).Proposer(consensus.Next(bucket)?.Ballot ?? 0);

    private void Say(OwnBid own, MemberKey self, Instant now, Outbox outbox)
    {
        int bucket = own.Bid.Bucket;
        MemberKey proposer = ProposerOf(bucket);

        // In a large swarm most decisions concern other members, and the proposer knows its own assignments.
        (Slot, int, long, long) news = bids.IsAskedAll
            ? (fold.NextSlot(bucket), own.Bid.Items.Count, own.News, own.Prices) : (default, 0, own.News, own.Prices);
        SaidBid? before = _said.GetValueOrDefault(bucket);
        Instant? owedSince = own.IsOwed ? before?.OwedSince ?? now : null;
        bool isPassedOver = owedSince is { } since && now.Since(since) >= settings.RepeatMicros;
        if (before is not null && before.Says(proposer, own.Bid, news)
            && !isPassedOver && now.Since(before.At) < settings.RepeatMicros)
        {
            return;
        }

        Bid bid = own.Bid with { Items = [.. own.Bid.Items] };
        SaidBid said = new(proposer, bid)
        {
            At = now,
            News = news,
            IsWhole = own.IsWhole,
            IsHopeful = own.IsHopeful,
            OwedSince = isPassedOver ? now : owedSince,
        };
        if (before is not null)
        {
            said.Replace(before, fold.Ledger, now);
        }

        _said[bucket] = said;
        foreach (MemberKey hearer in isPassedOver ? fold.CommitteeOf(bucket).Members : [proposer])
        {
            if (hearer == self)
            {
                BookOf(bucket).Add(self, bid);
            }
            else
            {
                outbox.Send(hearer.Agent, new PeerMessage.BidMade(bid, isPassedOver));
            }
        }

        if (own.IsHopeful)
        {
            consensus.Next(bucket)?.Expect(now);
        }
    }

    private BidBook BookOf(int bucket)
    {
        if (!_books.TryGetValue(bucket, out BidBook? book))
        {
            _books[bucket] = book = new BidBook(settings, fold);
        }

        return book;
    }

    private int PromisedTo(int bucket, Instant now) =>
        _said.GetValueOrDefault(bucket)?.PromisedAt(now, fold.Ledger) ?? 0;

    // Whether the log confirms that the bidder could have been assigned this by now. Otherwise one Byzantine complaint
    // could depose every proposer.
    private bool IsOwed(BidItem item, MemberKey bidder, Instant now)
    {
        if (!fold.Ledger.IsReady(item.Activity, item.Attempt)
            || fold.Ledger.WhyNotGiven(item.Activity, bidder.Agent) is not null
            || fold.View.Find(bidder.Agent) is not { } member)
        {
            return false;
        }

        CampaignRecord campaign = fold.Ledger.Find(item.Activity.Campaign)!;
        ActivitySpec spec = campaign.Spec(item.Activity.Index);
        long waited = fold.Clock.EstimateMicros(now) - campaign.Activities[item.Activity.Index].ReadyMicros;
        long free = member.Capabilities.Resources.MilliCores - fold.Ledger.HeldMilliCores(bidder.Agent);
        return waited >= settings.RepeatMicros / 2
            && fold.Ledger.Ready.Limits.HasRoom(campaign, item.Activity.Index)
            && free >= spec.Resources.MilliCores
            && member.Capabilities.CanRun(bidder.Agent, campaign.Owner, spec);
    }
}
