using Swarm.Core.Authorisation;
using Swarm.Core.Ledger;
using Swarm.Core.Membership;
using Swarm.Core.Runs;
using Swarm.Core.Scheduling.Policies;

namespace Swarm.Core.Scheduling;

/// <summary>Builds this agent's bids: its budget, and the local cost of each ready activity.</summary>
internal sealed class BidMaker(
    CoreSettings settings, WorkPermit permit, LogFold fold, CostModel costs, RunBook runs)
{
    /// <summary>
    /// The maximum number of ready activities evaluated per bucket, which bounds the cost of a long queue.
    /// </summary>
    internal const int MaxLooks = 4096;

    /// <summary>
    /// The maximum number scanned to find them, so that work for other agents does not hide work for this one.
    /// </summary>
    internal const int MaxScanned = 1 << 17;

    private const int MaxItems = 512;
    private const int Spare = 16;

    // How many resend intervals a bucket is offered cores without result. It is long enough to notify its whole
    // committee.
    private const int TurnRepeats = 3;

    /// <summary>No correct proposer holds work this long for a busy agent.</summary>
    private const long MaxPatienceMicros = 10_000_000;

    // A longer activity gains nothing from being prefetched.
    private const long LongMicros = 300_000;

    // How long a pessimistic guess counts against an idle agent.
    private const long GuessMicros = 300_000;

    // The move time while a holder's first answer is on its way: the input may be huge, so the holder is preferred.
    private const long PendingSizeMicros = 3_600_000_000;

    private readonly ReservationPlanner _reservations = new(settings, permit, fold, runs);
    private readonly AskedWork _asked = new(settings, fold, costs);
    private readonly List<BidItem> _items = [];
    private long _number;
    private Instant? _roomSince;
    private Instant? _idleSince;
    private (long Epoch, int Cores, int SlowestPermille) _view = (-1, 0, 0);

    /// <summary>Whether the mean run time is within the prefetch time.</summary>
    internal bool AreRunsBrief => runs.MeanMicros <= settings.AheadMicros;

    /// <summary>Whether this agent bids for all ready work, as in a small swarm.</summary>
    internal bool IsAskedAll => _asked.IsAll;

    internal CostModel Costs => costs;

    /// <summary>The activity for which this agent keeps memory or accelerators, if any.</summary>
    internal Reservation? Reservation => _reservations.Current;

    /// <summary>Records that this agent received an assignment.</summary>
    internal void OnGiven() => _idleSince = null;

    /// <summary>Whether there is anything to bid for.</summary>
    internal bool IsAsked(MemberKey self, Instant now)
    {
        bool isAsked = _asked.Look(self, now);
        _idleSince = isAsked ? _idleSince : null;
        return isAsked;
    }

    /// <summary>
    /// Builds the bids for all buckets with ready work. An agent without budget declines with an empty list, unless it
    /// may be worth waiting for. Most bids are never sent, so they share one item list that the next bid overwrites.
    /// </summary>
    /// <param name="self">This agent.</param>
    /// <param name="takesWork">Whether it accepts work.</param>
    /// <param name="promised">The millicores that a bucket may still assign under earlier bids.</param>
    /// <param name="now">The current time.</param>
    internal IEnumerable<OwnBid> Make(MemberKey self, bool takesWork, Func<int, int> promised, Instant now)
    {
        LaneBoard lanes = runs.LanesAt(now);
        int budget = runs.BudgetMilliCores(isForLongWork: runs.DependsOnLength && IsLongWorkNext(self.Agent));
        _roomSince = budget > 0 ? _roomSince ?? now : null;
        _idleSince = _roomSince is null ? null : _idleSince ?? now;
        long idleMicros = _roomSince is { } since ? now.Since(since) : 0;
        long turns = _idleSince is { } given ? now.Since(given) / (TurnRepeats * settings.RepeatMicros) : 0;
        _reservations.Plan(self.Agent, takesWork, now);
        Func<CampaignRecord, int, bool> canBegin = (campaign, index) => CanBegin(campaign, index, self);
        BudgetSplit split = BudgetSplit.Of(fold, self.Agent, new BudgetSplit.Budget(budget, canBegin, promised, turns));
        for (int bucket = 0; bucket < fold.View.Buckets; bucket++)
        {
            if (_asked.HasIn(bucket))
            {
                LaneBoard seen = split.LanesFor(bucket, lanes, settings.Capabilities.SpeedPermille);
                int? share = takesWork ? split.ShareOf(bucket) : null;
                Standing standing = new(seen, idleMicros, fold.Clock.EstimateMicros(now), now);
                yield return Make(bucket, self, share, standing);
            }
        }
    }

    // Long activities that are taken early wait here while other agents idle, or pass more urgent ones.
    private bool IsLongWorkNext(AgentId self)
    {
        ReadyScan scan = fold.Ledger.Ready.ScanAll();
        (CampaignRecord?, int, TimeSpan?) lastShort = default;
        foreach (ReadyActivity ready in scan.Activities.Take(MaxItems))
        {
            CampaignRecord campaign = fold.Ledger.Find(ready.Campaign)!;
            ActivitySpec spec = campaign.Spec(ready.Index);
            scan.Charge(campaign, ready.Index);
            (CampaignRecord?, int, TimeSpan?) kind = (campaign, campaign.Graph.Kind(ready.Index), spec.ExpectedTime);
            if (kind == lastShort)
            {
                continue;
            }

            if (KnownMicros(campaign, ready.Index) is { } micros
                ? micros <= LongMicros : fold.History.HasRunsOf(campaign.Graph))
            {
                lastShort = kind;
            }
            else if (settings.Capabilities.CanRun(self, campaign.Owner, spec))
            {
                return true;
            }
        }

        return false;
    }

    private OwnBid Make(int bucket, MemberKey self, int? budget, Standing standing)
    {
        int room = budget ?? 0;
        _items.Clear();
        Listing listing = budget is not null && (room > 0 || fold.Policy.BindsEarly || !AreRunsBrief)
            ? ListItems(_asked.Scan(bucket), self, room, standing) : default;
        ResourceSum free = runs.Free;
        Bid bid = new(fold.View.Epoch, bucket, ++_number, fold.Folded, room, standing.Lanes.BusyMicros, _items)
        {
            FreeMemoryBytes = long.CreateSaturating(Int128.Max(0, free.MemoryBytes)),
            FreeGpus = int.CreateSaturating(Math.Max(0, free.Gpus)),
        };
        return new OwnBid(bid, listing.IsHopeful, !listing.IsPartial, listing.IsAsked)
        {
            IsOwed = listing.IsOwed,
            News = _asked.IsAll ? (long)fold.Folded : _asked.Found + fold.Ledger.Ready.Limits.Releases,
            Prices = _items.Count > 0 ? _items[0].MoveMicros : 0,
        };
    }

    private Listing ListItems(ReadyScan scan, MemberKey self, int room, Standing standing)
    {
        int ahead = fold.View.Members.Count * (Math.Max(0, room) / 1000 + 1);
        int window = Math.Min(MaxItems, Math.Max(ahead, InView().Cores) + Spare);
        ResourceSum free = runs.Free;
        BackfillWindow backfill = Reservation?.WindowFor(free with { MilliCores = room }) ?? default;
        Listing listing = default;
        Appraisal? last = null;
        foreach ((CampaignRecord campaign, int index) in RunnableIn(scan, self).Take(MaxLooks))
        {
            listing.IsAsked = true;
            bool isBehind = IsBehindReservation(campaign, index);
            if (last is null || last.IsBehindReservation != isBehind || !last.Covers(campaign, index))
            {
                last = Appraise(campaign, index, room, standing, self) with { IsBehindReservation = isBehind };
            }

            // What is refused here or cannot start now does not use up the window.
            listing.IsPartial |= last.IsPermitted && !last.HasRoom;
            if (!last.HasRoom || campaign.Activities[index].RestMicros(standing.BrokerMicros) > 0
                || IsLeftToOthers(campaign, index, self.Agent, standing))
            {
                continue;
            }

            Resources needs = campaign.Spec(index).Resources;
            if (isBehind)
            {
                listing.IsPartial = true;
                long? micros = KnownMicros(campaign, index) + (last.Item?.MoveMicros ?? 0);
                if (!backfill.Admits(needs, micros))
                {
                    continue;
                }

                backfill = backfill.After(needs, micros);
            }

            if (--window < 0)
            {
                break;
            }

            scan.Charge(campaign, index);
            if (last.Item is { } item)
            {
                _items.Add(item with
                {
                    Activity = new ActivityId(campaign.Graph.Id, index),
                    Attempt = campaign.Activities[index].Attempt,
                });

                // If memory may run out before the items do, the proposer needs a new bid after every run.
                listing.IsPartial |= !free.CoversMemoryAndGpus(needs);
                free = free.Minus(needs);
                if (room > 0 && !listing.IsOwed)
                {
                    (bool hopes, listing.IsOwed) = HopeFor(last, campaign, index, standing, self.Agent);
                    listing.IsHopeful |= hopes;
                }
            }
        }

        return listing;
    }

    // The most urgent first.
    private IEnumerable<(CampaignRecord Campaign, int Index)> RunnableIn(ReadyScan scan, MemberKey self)
    {
        CampaignRecord? last = null;
        bool isServed = false;
        foreach (ReadyActivity ready in _asked.In(scan).Take(MaxScanned))
        {
            CampaignRecord campaign = fold.Ledger.Find(ready.Activity.Campaign)!;
            int index = ready.Activity.Index;
            if (campaign != last)
            {
                (last, isServed) = (campaign, permit.WhyNotOwner(campaign.Owner, self.Agent) is null);
            }

            if (isServed && settings.Capabilities.CanRun(self.Agent, campaign.Owner, campaign.Spec(index)))
            {
                yield return (campaign, index);
            }
        }
    }

    // Computes the part of a bid that similar activities share.
    private Appraisal Appraise(CampaignRecord campaign, int index, int room, Standing standing, MemberKey self)
    {
        bool isPermitted = permit.WhyNot(campaign, index, self.Agent, standing.BrokerMicros) is null;
        bool hasRoom = isPermitted && CanBegin(campaign, index, self);
        BidItem? item = hasRoom ? Price(campaign, index, standing, self) : null;
        bool isOffered = item is { } terms && (room > 0 || IsWorthWaitingFor(campaign, terms, standing.Lanes, self));
        return new Appraisal(campaign, index, isPermitted, isOffered ? item : null)
        {
            HasRoom = hasRoom,
            IsBest = isOffered && IsBestPlaced(campaign, item!.Value, self.Agent),
        };
    }

    // A guess must not keep cores idle: after a short wait it is replaced by the most favourable plausible value.
    private BidItem Price(CampaignRecord campaign, int index, Standing standing, MemberKey self)
    {
        if (campaign.Graph.Activities[index].Inputs.Count == 0)
        {
            return costs.Terms(campaign, index, self);
        }

        if (costs.WantSizes(campaign, index, self, standing.Now))
        {
            return costs.Terms(campaign, index, self) with { MoveMicros = PendingSizeMicros };
        }

        long waited = Math.Min(standing.IdleMicros, standing.BrokerMicros - campaign.Activities[index].ReadyMicros);
        return costs.Terms(campaign, index, self, isOptimistic: waited >= GuessMicros);
    }

    // The activity failed here before and other members go first, or the replicated rules would reject the assignment
    // now.
    private bool IsLeftToOthers(CampaignRecord campaign, int index, AgentId self, Standing standing) =>
        fold.Ledger.IsLeftToOthers(campaign, index, self, standing.BrokerMicros)
        || fold.Ledger.WhyNotGiven(new ActivityId(campaign.Graph.Id, index), self) is not null;

    // Whether waiting here could beat a free agent that is the slowest or has to fetch data stored here.
    private bool IsWorthWaitingFor(CampaignRecord campaign, BidItem item, LaneBoard lanes, MemberKey self)
    {
        int index = item.Activity.Index;
        long here = lanes.WaitMicros(campaign.Spec(index).Resources.MilliCores)
            + item.MoveMicros + item.RunMicros;
        long elsewhere = fold.History.Expect(campaign.Graph, index, InView().SlowestPermille)
            + costs.SparedMicros(campaign, index, self);
        return fold.Policy.BindsEarly || here < elsewhere || costs.ReadsOwnPath(campaign, index, self);
    }

    // Whether no other member could run it sooner, or at all.
    private bool IsBestPlaced(CampaignRecord campaign, BidItem item, AgentId self)
    {
        ActivitySpec spec = campaign.Spec(item.Activity.Index);
        bool isAtHome = item.MoveMicros == 0 && item.ShipMicros == 0;
        return fold.View.Members.All(member =>
            member.Agent == self
            || (isAtHome && !fold.Record.IsFaster(member, settings.Capabilities.SpeedPermille))
            || !member.Capabilities.CanRun(member.Agent, campaign.Owner, spec));
    }

    private bool CanBegin(CampaignRecord campaign, int index, MemberKey self)
    {
        ActivitySpec spec = campaign.Spec(index);
        return runs.Free.CoversMemoryAndGpus(spec.Resources)
            && settings.Capabilities.CanRun(self.Agent, campaign.Owner, spec)
            && (!IsBehindReservation(campaign, index)
                || Reservation!.Window.Admits(spec.Resources, KnownMicros(campaign, index)));
    }

    private bool IsBehindReservation(CampaignRecord campaign, int index) =>
        Reservation is { } kept && !kept.Ahead.Contains(new ActivityId(campaign.Graph.Id, index));

    // The expected run time here; null when it is only the default.
    private long? KnownMicros(CampaignRecord campaign, int index) => fold.History.IsKnown(campaign.Graph, index)
        ? fold.History.Expect(campaign.Graph, index, settings.Capabilities.SpeedPermille) : null;

    // An agent that is slower or has to fetch inputs may be passed over although it is free. It expects a proposal only
    // after waiting as long as the work would take here, up to a cap. It expects the assignment only after that full
    // time, because the proposer may be waiting for a better agent.
    private (bool IsHopeful, bool IsOwed) HopeFor(
        Appraisal appraisal, CampaignRecord campaign, int index, Standing standing, AgentId self)
    {
        if (fold.Conduct.DistrustMicros(self, campaign.Graph.Id, standing.BrokerMicros) > 0)
        {
            return (false, false);
        }

        BidItem item = appraisal.Item!.Value;
        long waited = Math.Min(standing.IdleMicros, standing.BrokerMicros - campaign.Activities[index].ReadyMicros);
        long here = item.MoveMicros + item.RunMicros + item.ShipMicros;
        bool isOwed = appraisal.IsBest || waited > here
            || (waited > settings.RepeatMicros && IsNobodyElseBusy(campaign, index, self));
        return (isOwed || waited > Math.Min(MaxPatienceMicros, here), isOwed);
    }

    // If so, no proposer has a reason to wait for another agent.
    private bool IsNobodyElseBusy(CampaignRecord campaign, int index, AgentId self) =>
        fold.View.Members.All(member =>
            member.Agent == self || fold.Ledger.HeldMilliCores(member.Agent) == 0
            || !member.Capabilities.CanRun(member.Agent, campaign.Owner, campaign.Spec(index)));

    // The cores per bucket and the slowest speed, cached per view because every bid needs them.
    private (long Epoch, int Cores, int SlowestPermille) InView()
    {
        if (_view.Epoch != fold.View.Epoch)
        {
            long milliCores = fold.View.Members.Sum(member => (long)member.Capabilities.Resources.MilliCores);
            _view = (
                fold.View.Epoch,
                (int)(milliCores / 1000 / fold.View.Buckets),
                fold.View.Members.Min(member => member.Capabilities.SpeedPermille));
        }

        return _view;
    }

    /// <summary>The agent's state while it builds a bid.</summary>
    /// <param name="Lanes">When its cores become free.</param>
    /// <param name="IdleMicros">How long it has had free cores.</param>
    /// <param name="BrokerMicros">The estimated broker time.</param>
    /// <param name="Now">The local time.</param>
    private readonly record struct Standing(LaneBoard Lanes, long IdleMicros, long BrokerMicros, Instant Now);

    /// <summary>The flags found while listing a bid's items; see <see cref="OwnBid"/>.</summary>
    private record struct Listing(bool IsAsked, bool IsHopeful, bool IsOwed, bool IsPartial);

    /// <summary>This agent's evaluation of an activity, reused for similar ones.</summary>
    /// <param name="Campaign">Its campaign.</param>
    /// <param name="Index">The activity.</param>
    /// <param name="IsPermitted">Whether this agent may run it.</param>
    /// <param name="Item">Its local cost; null if this agent does not bid for it.</param>
    private sealed record Appraisal(CampaignRecord Campaign, int Index, bool IsPermitted, BidItem? Item)
    {
        /// <summary>Whether memory and accelerators for it are free and not reserved.</summary>
        internal bool HasRoom { get; init; }

        /// <summary>Whether it may only use what a reservation leaves.</summary>
        internal bool IsBehindReservation { get; init; }

        /// <summary>Whether no other member could run it sooner.</summary>
        internal bool IsBest { get; init; }

        /// <summary>Whether the evaluation also applies to another activity.</summary>
        internal bool Covers(CampaignRecord campaign, int index)
        {
            if (campaign != Campaign)
            {
                return false;
            }

            CampaignGraph graph = campaign.Graph;
            ActivitySpec one = campaign.Spec(Index);
            ActivitySpec other = campaign.Spec(index);
            return graph.Kind(index) == graph.Kind(Index)
                && one.Inputs.Count == 0 && other.Inputs.Count == 0
                && !one.Outputs.Any(IsAtAgent) && !other.Outputs.Any(IsAtAgent)
                && graph.Children(Index).IsEmpty && graph.Children(index).IsEmpty
                && one.Resources == other.Resources && one.Placement == other.Placement
                && one.TimeLimit == other.TimeLimit && one.ExpectedTime == other.ExpectedTime
                && one.Environment.Count == 0 && other.Environment.Count == 0
                && one.Options.Count == other.Options.Count
                && one.Options.All(option => other.Options.GetValueOrDefault(option.Key) == option.Value);
        }

        private static bool IsAtAgent(DataRef output) => output is DataRef.At;
    }
}
