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
/// A proposer's bids for one bucket. It keeps each member's newest bid and builds batches from them, with the policy
/// choosing each winner.
/// </summary>
internal sealed class BidCollector(CoreSettings settings, ReplicatedState state, CustomChoices? custom = null)
{
    private readonly SortedDictionary<AgentId, ReceivedBid> _offers = [];
    private readonly Dictionary<ActivityId, Instant> _waiting = [];
    private readonly Dictionary<ActivityId, ulong> _collected = [];
    private readonly BidderSampler _sampler = new(settings, state);
    private readonly LongBidWait _longWait = new(settings, state);
    private readonly List<Candidate> _candidates = [];
    private readonly List<ActivityId> _seen = [];
    private readonly HashSet<MemberKey> _falseBidders = [];
    private Assigner _assigner = new(state.Policy);
    private long _brokerMicros;
    private ulong _openedAt;
    private long _received;

    /// <summary>When the latest wait for missing bids ends.</summary>
    internal Instant WaitsUntil { get; private set; }

    /// <summary>Adds a bid unless a newer one is present.</summary>
    /// <returns>A description of a provably false claim in it, or null.</returns>
    internal string? Add(MemberKey bidder, Bid bid)
    {
        if (state.View.Find(bidder.Agent) is not { } member || member.Key != bidder
            || (_offers.TryGetValue(bidder.Agent, out ReceivedBid? known)
                && known.Member == bidder
                && known.Bid.Number >= bid.Number))
        {
            return null;
        }

        ReceivedBid offer = new(member, bid, state);
        if (bid.Basis < _openedAt)
        {
            DeductAssigned(offer);
        }

        _offers[bidder.Agent] = offer;
        _received++;
        return DetectFalseBid(member, bid);
    }

    // Deducts the assignments that entered the log while the bid was in transit, which the bidder had not seen.
    private void DeductAssigned(ReceivedBid offer)
    {
        foreach (BidItem item in offer.Bid.Items)
        {
            if (state.Ledger.IsOpen(item.Activity, item.Attempt, offer.Member, out CampaignRecord campaign))
            {
                int index = item.Activity.Index;
                offer.Take(item.Activity, offer.Capabilities.HeldBy(campaign.Spec(index)), RunMicros(campaign, index));
            }
        }
    }

    // Expected run times are derived from the log, so a bidder with the same basis must have the same estimate.
    private string? DetectFalseBid(Member bidder, Bid bid)
    {
        if (bid.Basis != state.AppliedSequence || bid.Items.Count == 0 || _falseBidders.Contains(bidder.Key))
        {
            return null;
        }

        BidItem item = bid.Items[0];
        long expected = state.Ledger.Find(item.Activity.Campaign) is { } campaign
            && (uint)item.Activity.Index < (uint)campaign.Activities.Length
                ? state.History.ExpectedMicros(campaign.Graph, item.Activity.Index, bidder.Capabilities.SpeedPermille)
                : 0;
        if (item.RunMicros >= expected)
        {
            return null;
        }

        _falseBidders.Add(bidder.Key);
        return $"it bids {item.RunMicros / 1000} ms for a run that the log estimates at {expected / 1000} ms there";
    }

    /// <summary>Drops the bids from before the last entry. After this member's term, no bidder updates them.</summary>
    internal void DropOlderBids()
    {
        foreach (ReceivedBid old in _offers.Values.Where(offer => offer.Bid.Basis < state.AppliedSequence).ToArray())
        {
            _offers.Remove(old.Member.Agent);
        }
    }

    /// <summary>The newest bids.</summary>
    internal IEnumerable<(MemberKey Bidder, Bid Bid)> Bids =>
        _offers.Values.Select(offer => (offer.Member, offer.Bid));

    /// <summary>Deducts an assignment that was applied after the bids were made.</summary>
    internal void OnOpened(ActivityId activity, MemberKey winner, Resources needs)
    {
        _openedAt = state.AppliedSequence;
        if (_offers.TryGetValue(winner.Agent, out ReceivedBid? offer)
            && offer.Member == winner
            && offer.Bid.Basis < state.AppliedSequence)
        {
            offer.Take(activity, needs, RunMicros(state.Ledger.Find(activity.Campaign)!, activity.Index));
        }

        _waiting.Remove(activity);
        _collected.Remove(activity);
    }

    /// <summary>Keeps the winner's bid for an activity and the first few others, to explain the assignment.</summary>
    internal void Record(ActivityId activity, AgentId winner, RecentBids recent)
    {
        int others = 0;
        foreach ((AgentId bidder, ReceivedBid offer) in _offers)
        {
            if (offer.Record(activity) is { } bid && (bidder == winner || ++others < RecentBids.MaxBidders))
            {
                recent.Add(bid);
            }
        }
    }

    /// <summary>Builds the next batch; null if nothing can be assigned yet.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="open">
    /// The assignments of undecided slots. Their activities are skipped and their resources reserved.
    /// </param>
    /// <param name="isLost">Identifies the members not to wait for.</param>
    /// <param name="now">The current time.</param>
    internal Batch? BuildBatch(
        int bucket, IReadOnlyDictionary<ActivityId, BatchItem> open, Func<AgentId, bool> isLost, Instant now)
    {
        _brokerMicros = state.Clock.EstimateMicros(now);
        _assigner = new Assigner(state.Policy);
        custom?.Begin((state.AppliedSequence, _received, open.Count), now);
        if (_collected.Count > 2 * BidBuilder.MaxEvaluated)
        {
            _collected.Clear();
        }

        List<BatchItem> items = [];
        HashSet<ActivityId>? offered = null;
        _seen.Clear();
        foreach (ReceivedBid offer in _offers.Values)
        {
            offer.Begin(_brokerMicros);
        }

        ReadyScan scan = state.Ledger.Ready.Scan(bucket);
        Reserve(open.Values, scan);
        foreach (ReadyActivity ready in scan.Activities
            .Where(ready => !open.ContainsKey(ready.Activity)).Take(BidBuilder.MaxScanned))
        {
            if (items.Count >= settings.MaxBatch || custom?.IsBlocked == true || !IsAnyOpen())
            {
                break;
            }

            // Many activities without bids must not block those that have one. The scan ends with the last of those, so
            // its cost does not grow with the queue.
            if (_seen.Count - items.Count > Batch.MaxItems)
            {
                offered ??= OfferedAfter(_seen, open);
                if (offered.Count == 0)
                {
                    break;
                }

                if (!offered.Remove(ready.Activity))
                {
                    continue;
                }
            }

            _seen.Add(ready.Activity);
            CampaignRecord campaign = state.Ledger.Find(ready.Activity.Campaign)!;
            ReadyWork work = campaign.Work(ready.Index) with { Spec = campaign.Spec(ready.Index) };
            WorkerCapacity? worker =
                AreBidsComplete(campaign, ready.Activity, isLost, now) ? Assign(campaign, work, scan) : null;

            // An activity that waits keeps its cores for this batch, so that later ones do not overtake it.
            if (worker is null || AwaitsFasterMember(campaign, ready.Activity, worker.Agent, isLost))
            {
                continue;
            }

            Attempt attempt = campaign.Activities[ready.Activity.Index].Attempt;
            _offers[worker.Agent].RemainingItems--;
            items.Add(new BatchItem(ready.Activity, attempt, worker.Member));
        }

        bool isFinished = custom?.End(items.Count > 0, now) ?? true;
        return isFinished && items.Count > 0 ? new Batch(items) : null;
    }

    // The ready activities with a bid that the scan has not reached.
    private HashSet<ActivityId> OfferedAfter(List<ActivityId> seen, IReadOnlyDictionary<ActivityId, BatchItem> open)
    {
        HashSet<ActivityId> offered =
        [
            .. _offers.Values.SelectMany(offer => offer.Bid.Items)
                .Where(item => state.Ledger.IsReady(item.Activity, item.Attempt) && !open.ContainsKey(item.Activity))
                .Select(item => item.Activity),
        ];
        offered.ExceptWith(seen);
        return offered;
    }

    // The committee would reject an assignment to a member that cannot run it, so such a bid is dropped without
    // reserving anything. The member's next bid is considered again.
    private WorkerCapacity? Assign(CampaignRecord campaign, ReadyWork work, ReadyScan scan)
    {
        while (Choose(work, CandidatesFor(campaign, work)) is { } chosen)
        {
            AgentId agent = chosen.Worker.Agent;
            if (state.View.Find(agent)!.Capabilities.CanRun(agent, campaign.Owner, work.Spec))
            {
                // Also when it only gets a reservation: later activities must not take its place under a limit.
                scan.Charge(campaign, work.Index);
                scan.TakePlaces(campaign, work.Index);
                return _assigner.AssignTo(work, chosen);
            }

            _offers.Remove(agent);
        }

        return null;
    }

    private Candidate? Choose(ReadyWork work, List<Candidate> candidates) =>
        custom is null ? _assigner.Choose(work, candidates) : custom.Choose(work, candidates, _assigner);

    private bool IsAnyOpen() => _offers.Values.Any(offer => offer.RemainingItems > 0
        && (offer.Worker.IsOpen || _assigner.BindsEarly || state.Ledger.Ready.CountJobsOf(offer.Capabilities) > 0));

    // Reserves the resources of undecided assignments for this batch only.
    private void Reserve(IEnumerable<BatchItem> open, ReadyScan scan)
    {
        foreach (BatchItem item in open.Where(item => !item.IsRevocation))
        {
            int index = item.Activity.Index;
            if (state.Ledger.Find(item.Activity.Campaign) is not { } campaign
                || (uint)index >= (uint)campaign.Activities.Length)
            {
                continue;
            }

            scan.Charge(campaign, index);
            scan.TakePlaces(campaign, index);
            if (_offers.TryGetValue(item.Winner.Agent, out ReceivedBid? offer) && offer.Member == item.Winner)
            {
                Resources needs = offer.Capabilities.HeldBy(campaign.Spec(index));
                offer.Reserve(item, needs, RunMicros(campaign, index), state.AppliedSequence);
            }
        }
    }

    // Whether every sampled, eligible member has bid since the activity became ready, or the bid wait has elapsed.
    private bool AreBidsComplete(CampaignRecord campaign, ActivityId activity, Func<AgentId, bool> isLost, Instant now)
    {
        ulong biddable = BiddableSince(campaign, activity.Index);
        if (_collected.GetValueOrDefault(activity) == biddable)
        {
            return true;
        }

        // A bid lists only the head of the queue. Without a limit of capacity, the first bid that reaches further would
        // take all that it lists, so the others must have read as much of the log.
        Attempt attempt = campaign.Activities[activity.Index].Attempt;
        ulong? basis = !_assigner.BindsEarly ? biddable
            : _offers.Values.Where(offer => offer.Contains(activity, attempt)).Min(offer => (ulong?)offer.Bid.Basis);
        if (basis is null)
        {
            return false;
        }

        long wait = settings.BidWaitMicros + (_assigner.BindsEarly ? settings.EarlyBindingWaitMicros : 0);
        if (!_waiting.TryGetValue(activity, out Instant began))
        {
            _waiting[activity] = began = now;
            WaitsUntil = now.Plus(wait);
        }

        if (now.Since(began) < wait
            && _sampler.InitialSample(campaign, activity.Index)
                .Any(member => IsAwaited(member, campaign, activity, Math.Max(biddable, basis.Value), isLost)))
        {
            return false;
        }

        _waiting.Remove(activity);
        _collected[activity] = biddable;
        return true;
    }

    // The wait counts from when the activity became ready, so neither a backlog nor a new proposer repeats it.
    private bool AwaitsFasterMember(
        CampaignRecord campaign, ActivityId activity, AgentId chosen, Func<AgentId, bool> isLost)
    {
        int index = activity.Index;
        if (_brokerMicros - campaign.Activities[index].ReadyMicros >= settings.EarlyBindingWaitMicros
            || !_longWait.MayPay(campaign, index))
        {
            return false;
        }

        foreach (Member member in _sampler.InitialSample(campaign, index))
        {
            if (IsAwaited(member, campaign, activity, BiddableSince(campaign, index), isLost)
                && _longWait.Pays(campaign, index, member, state.View.Find(chosen)!))
            {
                return true;
            }
        }

        return false;
    }

    // The entry that a bidder must have read to bid for an activity.
    private ulong BiddableSince(CampaignRecord campaign, int index) => Math.Max(
        campaign.Activities[index].ReadySequence,
        campaign.Graph.Activities[index].Limits.Count > 0 ? state.Ledger.Ready.Limits.ReleasedSequence : 0);

    private bool IsAwaited(
        Member member, CampaignRecord campaign, ActivityId activity, ulong basis, Func<AgentId, bool> isLost)
    {
        bool hasAnswered = _offers.TryGetValue(member.Agent, out ReceivedBid? offer)
            && offer.Member == member.Key
            && offer.Bid.Basis >= basis;
        return !hasAnswered
            && !isLost(member.Agent) && !state.Ledger.IsSilent(member.Agent)
            && member.Capabilities.CanRun(member.Agent, campaign.Owner, campaign.Spec(activity.Index));
    }

    private List<Candidate> CandidatesFor(CampaignRecord campaign, ReadyWork work)
    {
        _candidates.Clear();
        Attempt attempt = campaign.Activities[work.Index].Attempt;
        long runMicros = RunMicros(campaign, work.Index);
        bool isRunKnown = state.History.IsKnown(campaign.Graph, work.Index);
        foreach (ReceivedBid offer in _offers.Values)
        {
            AgentId agent = offer.Worker.Agent;
            bool isJob = offer.Worker.Submits(work.Spec);
            if (offer.Contains(work.Id, attempt) && state.View.Has(offer.Member) && !state.Ledger.IsSilent(agent)
                && state.Ledger.GetQuarantineReason(work.Id, agent) is null
                && !state.Ledger.IsLeftToOthers(campaign, work.Index, agent, _brokerMicros)
                && BanditRules.StandingOf(state, campaign, work.Index, agent, _brokerMicros) != AgentStanding.Avoided
                && (_assigner.BindsEarly || isJob || offer.Worker.HasMemoryAndGpusFor(work.Spec.Resources))
                && offer.Find(work.Id, attempt, isJob ? null : work.Spec.Resources.MilliCores, runMicros) is { } item)
            {
                _candidates.Add(new Candidate(
                    offer.Worker,
                    item.MoveMicros,
                    state.Performance.Corrected(item.RunMicros, agent, campaign.Graph, work.Index),
                    state.Backoff.RemainingMicros(agent, campaign.Graph.Id, _brokerMicros))
                {
                    ShipMicros = item.ShipMicros,
                    IsRunKnown = isRunKnown,
                    FailurePermille = BanditRules.FailurePermille(state, campaign, work.Index, agent, _brokerMicros),
                });
            }
        }

        // Exclude agents with recent failures while another could run it. A failing agent is free again at once, so it
        // would receive all the work that the others are too busy for.
        if (_candidates.Exists(candidate => candidate.BackoffMicros > 0) && IsAnyTrusted(campaign, work))
        {
            _candidates.RemoveAll(candidate => candidate.BackoffMicros > 0);
        }

        AssumeShipping();
        return _candidates;
    }

    // At speed 1.
    private long RunMicros(CampaignRecord campaign, int index) =>
        state.History.ExpectedMicros(campaign.Graph, index, 1000);

    private bool IsAnyTrusted(CampaignRecord campaign, ReadyWork work) => state.View.Members.Any(member =>
        !state.Ledger.IsSilent(member.Agent)
        && !campaign.HasFailedAt(work.Index, member.Agent)
        && member.Capabilities.CanRun(member.Agent, campaign.Owner, work.Spec)
        && state.Backoff.RemainingMicros(member.Agent, campaign.Graph.Id, _brokerMicros) == 0);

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
