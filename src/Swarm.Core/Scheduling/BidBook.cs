using Swarm.Core.Consensus;
using Swarm.Core.Ledger;
using Swarm.Core.Membership;
using Swarm.Core.Scheduling.Policies;

namespace Swarm.Core.Scheduling;

/// <summary>
/// A proposer's bids for one bucket. It keeps each member's newest bid and builds batches from them, with the policy
/// choosing each winner.
/// </summary>
internal sealed class BidBook(CoreSettings settings, LogFold fold)
{
    private readonly SortedDictionary<AgentId, Offer> _offers = [];
    private readonly Dictionary<ActivityId, Instant> _waiting = [];
    private readonly Dictionary<ActivityId, ulong> _heardOut = [];
    private readonly BidCircle _circle = new(settings, fold);
    private readonly Dealer _dealer = new(fold.Policy);
    private readonly List<Candidate> _candidates = [];
    private readonly HashSet<MemberKey> _liars = [];
    private long _brokerMicros;
    private ulong _openedAt;

    /// <summary>Adds a bid unless a newer one is present.</summary>
    /// <returns>A description of a provably false claim in it, or null.</returns>
    internal string? Add(MemberKey bidder, Bid bid)
    {
        if (fold.View.Find(bidder.Agent) is not { } member || member.Key != bidder
            || (_offers.TryGetValue(bidder.Agent, out Offer? known)
                && known.Member == bidder
                && known.Bid.Number >= bid.Number))
        {
            return null;
        }

        Offer offer = new(member, bid, fold.Record);
        if (bid.Basis < _openedAt)
        {
            TakeGiven(offer);
        }

        _offers[bidder.Agent] = offer;
        return LieIn(member, bid);
    }

    // Deducts the assignments that entered the log while the bid was in transit, which the bidder had not seen.
    private void TakeGiven(Offer offer)
    {
        foreach (BidItem item in offer.Bid.Items)
        {
            if (fold.Ledger.IsOpen(item.Activity, item.Attempt, offer.Member, out CampaignRecord campaign))
            {
                int index = item.Activity.Index;
                offer.Take(item.Activity, campaign.Spec(index).Resources, RunMicros(campaign, index));
            }
        }
    }

    // Expected run times are derived from the log, so a bidder with the same basis must have the same estimate.
    private string? LieIn(Member bidder, Bid bid)
    {
        if (bid.Basis != fold.Folded || bid.Items.Count == 0 || _liars.Contains(bidder.Key))
        {
            return null;
        }

        BidItem item = bid.Items[0];
        long expected = fold.Ledger.Find(item.Activity.Campaign) is { } campaign
            && (uint)item.Activity.Index < (uint)campaign.Activities.Length
                ? fold.History.Expect(campaign.Graph, item.Activity.Index, bidder.Capabilities.SpeedPermille) : 0;
        if (item.RunMicros >= expected)
        {
            return null;
        }

        _liars.Add(bidder.Key);
        return $"it bids {item.RunMicros / 1000} ms for a run that the log estimates at {expected / 1000} ms there";
    }

    /// <summary>The newest bids.</summary>
    internal IEnumerable<(MemberKey Bidder, Bid Bid)> Bids =>
        _offers.Values.Select(offer => (offer.Member, offer.Bid));

    /// <summary>Deducts an assignment that was applied after the bids were made.</summary>
    internal void OnOpened(ActivityId activity, MemberKey winner, Resources needs)
    {
        _openedAt = fold.Folded;
        if (_offers.TryGetValue(winner.Agent, out Offer? offer)
            && offer.Member == winner
            && offer.Bid.Basis < fold.Folded)
        {
            offer.Take(activity, needs, RunMicros(fold.Ledger.Find(activity.Campaign)!, activity.Index));
        }

        _waiting.Remove(activity);
        _heardOut.Remove(activity);
    }

    /// <summary>Builds the next batch; null if nothing can be assigned yet.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="open">
    /// The assignments of undecided slots. Their activities are skipped and their resources reserved.
    /// </param>
    /// <param name="isLost">Identifies the members not to wait for.</param>
    /// <param name="now">The current time.</param>
    internal Batch? Make(
        int bucket, IReadOnlyDictionary<ActivityId, BatchItem> open, Func<AgentId, bool> isLost, Instant now)
    {
        _brokerMicros = fold.Clock.EstimateMicros(now);
        if (_heardOut.Count > 2 * BidMaker.MaxLooks)
        {
            _heardOut.Clear();
        }

        List<BatchItem> items = [];
        HashSet<ActivityId>? offered = null;
        int passed = 0;
        foreach (Offer offer in _offers.Values)
        {
            offer.Begin(_brokerMicros);
        }

        ReadyScan scan = fold.Ledger.Ready.Scan(bucket);
        Reserve(open.Values, scan);
        foreach (ReadyActivity ready in scan.Activities
            .Where(ready => !open.ContainsKey(ready.Activity)).Take(BidMaker.MaxScanned))
        {
            if (items.Count >= settings.MaxBatch || !IsAnyOpen())
            {
                break;
            }

            // Many activities without bids must not block those that have one.
            if (passed > Batch.MaxItems
                && !(offered ??= [.. _offers.Values.SelectMany(offer => offer.Activities)]).Contains(ready.Activity))
            {
                continue;
            }

            CampaignRecord campaign = fold.Ledger.Find(ready.Activity.Campaign)!;
            ReadyWork work = campaign.Work(ready.Index) with { Spec = campaign.Spec(ready.Index) };
            Seat? seat = IsHeardOut(campaign, ready.Activity, isLost, now) ? Deal(campaign, work, scan) : null;
            if (seat is null)
            {
                passed++;
                continue;
            }

            Attempt attempt = campaign.Activities[ready.Activity.Index].Attempt;
            _offers[seat.Agent].Left--;
            items.Add(new BatchItem(ready.Activity, attempt, seat.Member));
        }

        return items.Count > 0 ? new Batch(items) : null;
    }

    // The committee would reject an assignment to a member that cannot run it, so such a bid is dropped without
    // reserving anything. The member's next bid is considered again.
    private Seat? Deal(CampaignRecord campaign, ReadyWork work, ReadyScan scan)
    {
        while (_dealer.Choose(work, CandidatesFor(campaign, work)) is { } chosen)
        {
            AgentId agent = chosen.Seat.Agent;
            if (fold.View.Find(agent)!.Capabilities.CanRun(agent, campaign.Owner, work.Spec))
            {
                // Also when it only gets a reservation: later activities must not take its place under a limit.
                scan.Charge(campaign, work.Index);
                scan.TakePlaces(campaign, work.Index);
                return _dealer.Give(work, chosen);
            }

            _offers.Remove(agent);
        }

        return null;
    }

    private bool IsAnyOpen() =>
        _offers.Values.Any(offer => offer.Left > 0 && (offer.Seat.IsOpen || _dealer.BindsEarly));

    // Reserves the resources of undecided assignments for this batch only.
    private void Reserve(IEnumerable<BatchItem> open, ReadyScan scan)
    {
        foreach (BatchItem item in open.Where(item => !item.IsRevocation))
        {
            int index = item.Activity.Index;
            if (fold.Ledger.Find(item.Activity.Campaign) is not { } campaign
                || (uint)index >= (uint)campaign.Activities.Length)
            {
                continue;
            }

            scan.Charge(campaign, index);
            scan.TakePlaces(campaign, index);
            if (_offers.TryGetValue(item.Winner.Agent, out Offer? offer) && offer.Member == item.Winner)
            {
                offer.Reserve(item, campaign.Spec(index).Resources, RunMicros(campaign, index), fold.Folded);
            }
        }
    }

    // Whether every sampled, eligible member has bid since the activity became ready, or the bid wait has elapsed.
    private bool IsHeardOut(CampaignRecord campaign, ActivityId activity, Func<AgentId, bool> isLost, Instant now)
    {
        ulong biddable = BiddableSince(campaign, activity.Index);
        if (_heardOut.GetValueOrDefault(activity) == biddable)
        {
            return true;
        }

        if (!_waiting.TryGetValue(activity, out Instant began))
        {
            _waiting[activity] = began = now;
        }

        if (now.Since(began) < settings.BidWaitMicros
            && _circle.AskedFor(campaign, activity.Index)
                .Any(member => IsAwaited(member, campaign, activity, isLost)))
        {
            return false;
        }

        _waiting.Remove(activity);
        _heardOut[activity] = biddable;
        return true;
    }

    // The entry that a bidder must have read to bid for an activity.
    private ulong BiddableSince(CampaignRecord campaign, int index) => Math.Max(
        campaign.Activities[index].ReadySequence,
        campaign.Graph.Activities[index].Limits.Count > 0 ? fold.Ledger.Ready.Limits.ReleasedSequence : 0);

    private bool IsAwaited(Member member, CampaignRecord campaign, ActivityId activity, Func<AgentId, bool> isLost)
    {
        bool hasAnswered = _offers.TryGetValue(member.Agent, out Offer? offer)
            && offer.Member == member.Key
            && offer.Bid.Basis >= BiddableSince(campaign, activity.Index);
        return !hasAnswered
            && !isLost(member.Agent) && !fold.Ledger.IsSilent(member.Agent)
            && member.Capabilities.CanRun(member.Agent, campaign.Owner, campaign.Spec(activity.Index));
    }

    private List<Candidate> CandidatesFor(CampaignRecord campaign, ReadyWork work)
    {
        _candidates.Clear();
        Attempt attempt = campaign.Activities[work.Index].Attempt;
        long runMicros = RunMicros(campaign, work.Index);
        bool isRunKnown = fold.History.IsKnown(campaign.Graph, work.Index);
        foreach (Offer offer in _offers.Values)
        {
            AgentId agent = offer.Seat.Agent;
            if (offer.Names(work.Id, attempt) && fold.View.Has(offer.Member) && !fold.Ledger.IsSilent(agent)
                && fold.Ledger.WhyNotGiven(work.Id, agent) is null
                && !fold.Ledger.IsLeftToOthers(campaign, work.Index, agent, _brokerMicros)
                && (_dealer.BindsEarly || offer.Seat.HasMemoryAndGpusFor(work.Spec.Resources))
                && offer.Find(work.Id, attempt, work.Spec.Resources.MilliCores, runMicros) is { } item)
            {
                _candidates.Add(new Candidate(
                    offer.Seat,
                    item.MoveMicros,
                    fold.Record.Corrected(item.RunMicros, agent, campaign.Graph, work.Index),
                    fold.Conduct.DistrustMicros(agent, campaign.Graph.Id, _brokerMicros))
                {
                    ShipMicros = item.ShipMicros,
                    IsRunKnown = isRunKnown,
                });
            }
        }

        // Exclude agents with recent failures while another could run it. A failing agent is free again at once, so it
        // would receive all the work that the others are too busy for.
        if (_candidates.Exists(candidate => candidate.DistrustMicros > 0) && IsAnyTrusted(campaign, work))
        {
            _candidates.RemoveAll(candidate => candidate.DistrustMicros > 0);
        }

        AssumeShipping();
        return _candidates;
    }

    // At speed 1.
    private long RunMicros(CampaignRecord campaign, int index) => fold.History.Expect(campaign.Graph, index, 1000);

    private bool IsAnyTrusted(CampaignRecord campaign, ReadyWork work) => fold.View.Members.Any(member =>
        !fold.Ledger.IsSilent(member.Agent)
        && !campaign.IsShunned(work.Index, member.Agent)
        && member.Capabilities.CanRun(member.Agent, campaign.Owner, work.Spec)
        && fold.Conduct.DistrustMicros(member.Agent, campaign.Graph.Id, _brokerMicros) == 0);

    // A bidder that does not know its upload rate gets the mean of the others.
    private void AssumeShipping()
    {
        long sum = _candidates.Sum(candidate => candidate.ShipMicros);
        int known = _candidates.Count(candidate => candidate.ShipMicros > 0);
        for (int i = 0; known > 0 && known < _candidates.Count && i < _candidates.Count; i++)
        {
            if (_candidates[i].ShipMicros == 0)
            {
                _candidates[i] = _candidates[i] with { ShipMicros = sum / known };
            }
        }
    }
}
