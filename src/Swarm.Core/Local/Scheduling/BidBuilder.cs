using Swarm.Core.Local.Runs;
using Swarm.Core.Local.Workers;
using Swarm.Core.Messages;
using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Scheduling;

/// <summary>Builds this agent's bids: its budget, and the local cost of each ready activity.</summary>
internal sealed class BidBuilder(
    CoreSettings settings,
    WorkAuthorizer authorizer,
    ReplicatedState state,
    CostModel costs,
    LocalRunQueue runs,
    QueuePlanner planner)
{
    /// <summary>
    /// The maximum number of ready activities evaluated per bucket, which bounds the cost of a long queue.
    /// </summary>
    internal const int MaxEvaluated = 4096;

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
    private const long MaxProposalWaitMicros = 10_000_000;

    // What an array costs beyond a second run time at an agent that lacks its finished elements.
    private const long LostElementsMicros = 10_000_000;

    // How long a pessimistic guess counts against an idle agent.
    private const long GuessMicros = 300_000;

    // The move time while a holder's first answer is on its way: the input may be huge, so the holder is preferred.
    private const long PendingSizeMicros = 3_600_000_000;

    private readonly ReservationPlanner _reservations = new(settings, authorizer, state, runs, planner);
    private readonly BiddableWork _biddable = new(settings, state, costs);
    private readonly List<BidItem> _items = [];
    private readonly HashSet<WorkKind> _onTrial = [];

    // The campaigns for which all of the budget is kept; null if any may use it.
    private CampaignId[]? _onlyFor;
    private long _number;
    private Instant _searchesFrom;
    private Instant? _freeSince;
    private Instant? _idleSince;
    private (ulong Sequence, (bool IsLong, int Brief) Work) _next;
    private (MemberView? Of, int Cores, int SlowestPermille) _view;

    /// <summary>Whether the mean run time is within the prefetch time.</summary>
    internal bool AreRunsBrief => runs.AreRunsBrief && !HasWorkers;

    /// <summary>Whether the last bids offered only free cores, because long work was next.</summary>
    internal bool WasNextWorkLong => _next.Work.IsLong;

    /// <summary>Whether this agent bids for all ready work, as in a small swarm.</summary>
    internal bool BidsForAll => _biddable.IsAll;

    internal CostModel Costs => costs;

    /// <summary>The activity for which this agent keeps memory or accelerators, if any.</summary>
    internal Reservation? Reservation => _reservations.Current;

    /// <summary>Records that this agent received an assignment.</summary>
    internal void OnAssigned() => _idleSince = null;

    /// <summary>Whether there is anything to bid for.</summary>
    internal bool HasWork(MemberKey self, Instant now)
    {
        bool isAsked = _biddable.Refresh(self, now);
        _idleSince = isAsked ? _idleSince : null;
        return isAsked;
    }

    /// <summary>
    /// Builds the bids for all buckets with ready work. An agent without budget declines with an empty list, unless it
    /// may be worth waiting for. Most bids are never sent, so they share one item list that the next bid overwrites.
    /// </summary>
    /// <param name="self">This agent.</param>
    /// <param name="acceptsWork">Whether it accepts work.</param>
    /// <param name="promised">The millicores that a bucket may still assign under earlier bids.</param>
    /// <param name="now">The current time.</param>
    internal IEnumerable<OwnBid> Build(MemberKey self, bool acceptsWork, Func<int, int> promised, Instant now)
    {
        // With workers, all that a bid lists starts at once.
        LaneSchedule lanes = HasWorkers ? new(Own(self.Agent).Total.MilliCores) : runs.LanesAt(now);
        (bool isLong, int brief) = runs.DependsOnLength ? NextWork(self.Agent) : default;
        int budget = runs.BudgetMilliCores(isLong, briefShare: brief / (2 * state.View.Members.Count));
        KeptCores.Plan kept = runs.Kept.PlanFor(self.Agent, now);
        kept = kept != default && NextWork(self.Agent).IsLong ? kept : new(0, 0, null, kept.OnWorkers);
        budget -= kept.Idle;
        _onlyFor = budget <= kept.Owed && !HasWorkers ? kept.Loops : null;
        budget = HasWorkers ? Math.Max(0, budget) + Math.Max(0, runs.Workers.FreeMilliCores - kept.IdleOnWorkers)
            : budget;
        _freeSince = budget > 0 ? _freeSince ?? now : null;
        _idleSince = _freeSince is null ? null : _idleSince ?? now;
        long idleMicros = _freeSince is { } since ? now.Since(since) : 0;
        long turns = _idleSince is { } given ? now.Since(given) / (TurnRepeats * settings.RepeatMicros) : 0;
        _reservations.Plan(self.Agent, acceptsWork && !HasWorkers, now);
        long brokerMicros = state.Clock.EstimateMicros(now);
        Func<CampaignRecord, int, bool> canBegin = (campaign, index) => CanBegin(campaign, index, self)
            && !planner.IsHeld(campaign, index, brokerMicros)
            && BanditRules.StandingOf(state, campaign, index, self.Agent, brokerMicros) != AgentStanding.Avoided;
        BudgetSplit split =
            BudgetSplit.Of(state, self.Agent, new BudgetSplit.Budget(budget, canBegin, promised, turns));
        for (int bucket = 0; bucket < state.View.Buckets; bucket++)
        {
            if (_biddable.HasIn(bucket))
            {
                LaneSchedule seen = split.LanesFor(bucket, lanes, settings.Capabilities.SpeedPermille);
                int? share = acceptsWork ? split.ShareOf(bucket) : null;
                BidContext context = new(seen, idleMicros, brokerMicros, now)
                {
                    Trial = HasWorkers ? runs.BeginTrial(isLong, kept, now) : null,
                };
                yield return Build(bucket, self, share, context);
            }
        }
    }

    private bool HasWorkers => !runs.Workers.IsEmpty;

    private Capabilities Own(AgentId self) => state.WithWorkers(self, settings.Capabilities);

    // It depends only on the log, and is asked for after every run.
    private (bool IsLong, int Brief) NextWork(AgentId self)
    {
        if (_next.Sequence != state.AppliedSequence)
        {
            _next = (state.AppliedSequence, ScanNextWork(self));
        }

        return _next.Work;
    }

    // Whether a long activity is near the head of the queue: taken early, it would wait here while other agents idle,
    // or pass more urgent ones. Also how many activities at the head are brief. A kind that has not run yet is taken
    // to be like the campaign's others for one activity, which then shows its time. A wide one is not: it could
    // wait in the local queue for a long run, and would use up the budget of the free cores.
    private (bool IsLong, int Brief) ScanNextWork(AgentId self)
    {
        ReadyScan scan = state.Ledger.Ready.ScanAll();
        (CampaignRecord?, int, TimeSpan?) lastShort = default;
        (bool areBrief, int brief) = (true, 0);
        HashSet<(CampaignRecord, int)> unseen = [];
        foreach (ReadyActivity ready in scan.Activities.Take(MaxItems))
        {
            CampaignRecord campaign = state.Ledger.Find(ready.Campaign)!;
            ActivitySpec spec = campaign.Spec(ready.Index);
            scan.Charge(campaign, ready.Index);
            (CampaignRecord?, int, TimeSpan?) kind = (campaign, campaign.Graph.Kind(ready.Index), spec.ExpectedTime);
            if (kind != lastShort)
            {
                long? known = KnownMicros(campaign, ready.Index);
                bool isLikeOthers = known is null && state.History.HasRunsOf(campaign.Graph)
                    && spec.Resources.MilliCores <= Resources.OneCore.MilliCores;
                areBrief &= isLikeOthers ? unseen.Add((campaign, kind.Item2)) : known <= settings.AheadMicros;
                if (isLikeOthers || known <= CoreSettings.LongMicros)
                {
                    lastShort = isLikeOthers && areBrief ? default : kind;
                }
                else if (settings.Capabilities.CanRun(self, campaign.Owner, spec) && !Own(self).Submits(spec))
                {
                    return (true, 0);
                }
            }

            brief += areBrief ? 1 : 0;
        }

        return (false, brief);
    }

    private OwnBid Build(int bucket, MemberKey self, int? budget, BidContext context)
    {
        int room = budget ?? 0;
        _items.Clear();
        int readyJobs = budget is null ? 0 : state.Ledger.Ready.CountJobsOf(Own(self.Agent));
        Listing jobs = readyJobs > 0 ? ListJobs(_biddable.Scan(bucket), self, context) : default;
        Listing listing = budget is null || (readyJobs > 0 && readyJobs == state.Ledger.Ready.Count) ? default
            : context.Trial is { } trial ? ListPlaced(_biddable.Scan(bucket), self, ref room, trial, context)
            : room > 0 || state.Policy.BindsEarly || !AreRunsBrief
                ? ListItems(_biddable.Scan(bucket), self, room, context)
            : default;
        listing = listing.And(jobs);
        ResourceSum free = HasWorkers ? ResourceSum.Of(WorkerOffer.MaxTotal) : runs.Free;
        Bid bid =
            new(state.View.Epoch, bucket, ++_number, state.AppliedSequence, room, context.Lanes.BusyMicros, _items)
            {
                FreeMemoryBytes = long.CreateSaturating(Int128.Max(0, free.MemoryBytes)),
                FreeGpus = int.CreateSaturating(Math.Max(0, free.Gpus)),
            };
        return new OwnBid(bid, listing.ExpectsProposal, !listing.IsPartial, listing.HasWork)
        {
            ExpectsAssignment = listing.ExpectsAssignment,
            Revision =
                _biddable.IsAll ? (long)state.AppliedSequence : _biddable.Found + state.Ledger.Ready.Limits.Releases,
            PriceRevision = _items.Count > 0 ? _items[0].MoveMicros : 0,
        };
    }

    // Lists the jobs that the cluster's queue has places for. They need nothing of the budget.
    private Listing ListJobs(ReadyScan scan, MemberKey self, BidContext context)
    {
        Listing listing = new() { HasWork = true, IsPartial = true };
        _onTrial.Clear();
        foreach ((CampaignRecord campaign, int index) in runs.FreeJobPlaces == 0
            ? [] : RunnableIn(scan, self, areJobs: true).Take(MaxEvaluated))
        {
            if (campaign.Activities[index].RemainingBackoffMicros(context.BrokerMicros) > 0
                || IsLeftToOthers(campaign, index, self.Agent, context)
                || IsWithheldByPolicy(campaign, index, self.Agent, context.BrokerMicros)
                || Evaluate(campaign, index, room: 1, context, self) is not { Item: { } item } terms)
            {
                continue;
            }

            scan.Charge(campaign, index);
            _items.Add(item with
            {
                Activity = new ActivityId(campaign.Graph.Id, index),
                Attempt = campaign.Activities[index].Attempt,
            });
            if (!listing.ExpectsAssignment)
            {
                (bool expects, listing.ExpectsAssignment) = GetExpectation(terms, campaign, index, context, self.Agent);
                listing.ExpectsProposal |= expects;
            }

            if (_items.Count == runs.FreeJobPlaces)
            {
                break;
            }
        }

        return listing;
    }

    private Listing ListItems(ReadyScan scan, MemberKey self, int room, BidContext context)
    {
        if (room <= 0 && !MayBeWorthWaitingFor(scan))
        {
            return new Listing { HasWork = RunnableIn(scan, self).Any() };
        }

        // A policy that binds early needs the same activities from busy and free agents.
        int ahead = state.View.Members.Count * ((state.Policy.BindsEarly ? 0 : Math.Max(0, room) / 1000) + 1);
        int window = Math.Min(MaxItems - _items.Count, Math.Max(ahead, ViewStats().Cores) + Spare);
        ResourceSum free = runs.Free;
        BackfillWindow backfill = Reservation?.WindowFor(free with { MilliCores = room }) ?? default;
        Listing listing = default;
        Evaluation? last = null;
        bool areCoresUsable = room > 0;
        _onTrial.Clear();
        foreach ((CampaignRecord campaign, int index) in RunnableIn(scan, self)
            .Where(one => IsForOwnCores(one.Campaign, one.Index)).Take(MaxEvaluated))
        {
            bool isBehind = IsBehindReservation(campaign, index);
            if (last is null || last.IsBehindReservation != isBehind || !last.Covers(campaign, index))
            {
                last = Evaluate(campaign, index, room, context, self) with { IsBehindReservation = isBehind };
            }

            // What is refused here or cannot start now does not use up the window.
            listing.IsPartial |= last.IsPermitted && !last.HasRoom;
            if (!last.HasRoom || campaign.Activities[index].RemainingBackoffMicros(context.BrokerMicros) > 0
                || IsLeftToOthers(campaign, index, self.Agent, context))
            {
                continue;
            }

            if (IsWithheldByPolicy(campaign, index, self.Agent, context.BrokerMicros))
            {
                listing.IsPartial = true;
                continue;
            }

            Resources needs = campaign.Spec(index).Resources;
            if (isBehind)
            {
                listing.IsPartial = true;
                long? micros = KnownMicros(campaign, index) + (last.Item?.MoveMicros ?? 0);
                if (!backfill.Admits(needs, micros) && !MayOvertake(campaign, index))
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

                // A correct proposer keeps the free cores for an activity that needs more, and proposes nothing.
                areCoresUsable &= needs.MilliCores <= room || state.Policy.BindsEarly;
                if (areCoresUsable && !listing.ExpectsAssignment)
                {
                    (bool expects, listing.ExpectsAssignment) =
                        GetExpectation(last, campaign, index, context, self.Agent);
                    listing.ExpectsProposal |= expects;
                }
            }
        }

        return listing;

        // The proposer awaits a bid also for work that needs workers.
        bool IsForOwnCores(CampaignRecord campaign, int index)
        {
            listing.HasWork = true;
            return runs.Workers.SuitsAgent(new ActivityId(campaign.Graph.Id, index), campaign.Spec(index));
        }
    }

    // Lists what fits together on the agent and its workers, and lowers the budget to its cores.
    private Listing ListPlaced(ReadyScan scan, MemberKey self, ref int room, TrialPlacement trial, BidContext context)
    {
        // Work behind much that does not fit is looked for only now and then, and for as long as some is found.
        bool isDeep = context.Now >= _searchesFrom;
        _searchesFrom = isDeep ? context.Now.Plus(settings.RepeatMicros) : _searchesFrom;
        Listing listing = new() { IsPartial = true };
        (int placed, int missed) = (0, 0);
        _onTrial.Clear();
        foreach ((CampaignRecord campaign, int index) in RunnableIn(scan, self))
        {
            listing.HasWork = true;
            if (room <= 0 || trial.IsFull || _items.Count == MaxItems || (missed > Spare && !isDeep))
            {
                break;
            }

            WorkerDemand demand = runs.Workers.DemandOf(campaign, index);
            if (trial.IsHopeless(demand) || campaign.Activities[index].RemainingBackoffMicros(context.BrokerMicros) > 0
                || runs.IsReturning(new ActivityId(campaign.Graph.Id, index))
                || IsLeftToOthers(campaign, index, self.Agent, context)
                || IsWithheldByPolicy(campaign, index, self.Agent, context.BrokerMicros)
                || Evaluate(campaign, index, room, context, self) is not { Item: { } item } terms
                || !trial.TryPlace(demand))
            {
                missed++;
                continue;
            }

            _searchesFrom = missed > Spare ? default : _searchesFrom;
            scan.Charge(campaign, index);
            placed += Math.Max(1, demand.Needs.MilliCores);
            _items.Add(item with
            {
                Activity = new ActivityId(campaign.Graph.Id, index),
                Attempt = campaign.Activities[index].Attempt,
            });
            if (!listing.ExpectsAssignment && placed <= room)
            {
                (bool expects, listing.ExpectsAssignment) = GetExpectation(terms, campaign, index, context, self.Agent);
                listing.ExpectsProposal |= expects;
            }
        }

        room = Math.Min(room, placed);
        return listing;
    }

    // Either the jobs for the cluster or the other activities, the most urgent first.
    private IEnumerable<(CampaignRecord Campaign, int Index)> RunnableIn(
        ReadyScan scan, MemberKey self, bool areJobs = false)
    {
        CampaignRecord? last = null;
        bool isServed = false;
        Capabilities own = Own(self.Agent);
        foreach (ReadyActivity ready in _biddable.In(scan).Take(MaxScanned))
        {
            CampaignRecord campaign = state.Ledger.Find(ready.Activity.Campaign)!;
            int index = ready.Activity.Index;
            if (campaign != last)
            {
                (last, isServed) = (campaign, authorizer.GetOwnerRefusalReason(campaign.Owner, self.Agent) is null);
            }

            if (isServed && own.Submits(campaign.Spec(index)) == areJobs
                && own.CanRun(self.Agent, campaign.Owner, campaign.Spec(index)))
            {
                yield return (campaign, index);
            }
        }
    }

    // Computes the part of a bid that similar activities share.
    private Evaluation Evaluate(CampaignRecord campaign, int index, int room, BidContext context, MemberKey self)
    {
        bool isPermitted = authorizer.GetRefusalReason(campaign, index, self.Agent, context.BrokerMicros) is null;
        bool hasRoom =
            isPermitted && (Own(self.Agent).Submits(campaign.Spec(index)) || CanBegin(campaign, index, self));
        BidItem? item = hasRoom ? Price(campaign, index, context, self) : null;
        if (item is { } priced && state.Ledger.Finder.FindFailedArray(campaign, index) is var (earlier, old)
            && earlier.Activities[old].Holder.Agent != self.Agent)
        {
            item = priced with { MoveMicros = priced.MoveMicros + priced.RunMicros + LostElementsMicros };
        }

        bool isOffered = item is { } terms && (room > 0 || IsWorthWaitingFor(campaign, terms, context.Lanes, self));
        return new Evaluation(campaign, index, isPermitted, isOffered ? item : null)
        {
            HasRoom = hasRoom,
            IsPricedByName = !state.History.IsKnown(campaign.Graph, index),
            IsBest = isOffered && IsBestPlaced(campaign, item!.Value, self.Agent),
        };
    }

    // A guess must not keep cores idle: after a short wait it is replaced by the most favourable plausible value.
    private BidItem Price(CampaignRecord campaign, int index, BidContext context, MemberKey self)
    {
        if (campaign.Graph.Activities[index].Inputs.Count == 0)
        {
            return costs.Terms(campaign, index, self);
        }

        if (costs.WantSizes(campaign, index, self, context.Now))
        {
            return costs.Terms(campaign, index, self) with { MoveMicros = PendingSizeMicros };
        }

        long waited = Math.Min(context.IdleMicros, context.BrokerMicros - campaign.Activities[index].ReadyMicros);
        return costs.Terms(campaign, index, self, isOptimistic: waited >= GuessMicros);
    }

    // Other members go first because the activity failed here before or needs more memory, or the replicated rules
    // would reject the assignment now.
    private bool IsLeftToOthers(CampaignRecord campaign, int index, AgentId self, BidContext context) =>
        state.Ledger.IsLeftToOthers(campaign, index, self, context.BrokerMicros)
        || costs.Sites.IsLeftToSite(campaign, index, context.BrokerMicros)
        || state.IsLeftToLarger(campaign, index, Own(self), context.BrokerMicros)
        || state.Ledger.GetQuarantineReason(new ActivityId(campaign.Graph.Id, index), self) is not null;

    // An agent on trial bids for one activity of each plugin and owner: its kinds may all be new and all fail.
    private bool IsWithheldByPolicy(CampaignRecord campaign, int index, AgentId self, long brokerMicros) =>
        planner.IsHeld(campaign, index, brokerMicros)
        || BanditRules.StandingOf(state, campaign, index, self, brokerMicros) switch
        {
            AgentStanding.Trusted => false,
            AgentStanding.OnTrial => !_onTrial.Add(campaign.KindOf(index).AnyNew),
            _ => true,
        };

    // Whether waiting here could beat a free agent that is the slowest or has to fetch data stored here.
    private bool IsWorthWaitingFor(CampaignRecord campaign, BidItem item, LaneSchedule lanes, MemberKey self)
    {
        int index = item.Activity.Index;
        long here = lanes.WaitMicros(campaign.Spec(index).Resources.MilliCores)
            + item.MoveMicros + item.RunMicros;
        long elsewhere = state.History.ExpectedMicros(campaign.Graph, index, ViewStats().SlowestPermille)
            + costs.SparedMicros(campaign, index, self);
        return state.Policy.BindsEarly || here < elsewhere || costs.ReadsOwnPath(campaign, index, self);
    }

    // The same for a whole queue. It spares a busy agent the pricing of a backlog at every tick.
    private bool MayBeWorthWaitingFor(ReadyScan scan) =>
        state.Policy.BindsEarly || scan.MayMoveData
        || settings.Capabilities.SpeedPermille > ViewStats().SlowestPermille;

    // Whether no other member could run it sooner, or at all.
    private bool IsBestPlaced(CampaignRecord campaign, BidItem item, AgentId self)
    {
        ActivitySpec spec = campaign.Spec(item.Activity.Index);
        bool needsNoTransfer = item.MoveMicros == 0 && item.ShipMicros == 0;
        return state.View.Members.All(member =>
            member.Agent == self
            || (needsNoTransfer && !state.Performance.IsFaster(member, settings.Capabilities.SpeedPermille))
            || !member.Capabilities.CanRun(member.Agent, campaign.Owner, spec));
    }

    // Whether it could start now on the agent's own resources or those of its workers.
    private bool CanBegin(CampaignRecord campaign, int index, MemberKey self)
    {
        ActivitySpec spec = campaign.Spec(index);
        return _onlyFor?.Contains(campaign.Graph.Id) != false
            && (HasWorkers || (runs.Workers.SuitsAgent(spec) && runs.Free.CoversMemoryAndGpus(spec.Resources)))
            && Own(self.Agent).CanRun(self.Agent, campaign.Owner, spec)
            && !Own(self.Agent).Submits(spec)
            && (!IsBehindReservation(campaign, index) || MayOvertake(campaign, index)
                || Reservation!.Window.Admits(spec.Resources, KnownMicros(campaign, index)));
    }

    private bool IsBehindReservation(CampaignRecord campaign, int index) =>
        Reservation is { } kept && !kept.Ahead.Contains(new ActivityId(campaign.Graph.Id, index));

    private bool MayOvertake(CampaignRecord campaign, int index) => Reservation?.Overtaking is { } overtaking
        && overtaking.Admits(campaign.Graph.Id, campaign.Spec(index), state.History.IsKnown(campaign.Graph, index));

    // The expected run time here; null when it is only the default.
    private long? KnownMicros(CampaignRecord campaign, int index) => state.History.IsKnown(campaign.Graph, index)
        ? state.History.ExpectedMicros(campaign.Graph, index, settings.Capabilities.SpeedPermille) : null;

    // An agent that is slower or has to fetch inputs may be passed over although it is free. It expects a proposal only
    // after waiting as long as the work would take here, up to a cap. It expects the assignment only after that full
    // time, because the proposer may be waiting for a better agent.
    private (bool IsHopeful, bool IsOwed) GetExpectation(
        Evaluation evaluation, CampaignRecord campaign, int index, BidContext context, AgentId self)
    {
        if (state.Backoff.RemainingMicros(self, campaign.Graph.Id, context.BrokerMicros) > 0)
        {
            return (false, false);
        }

        BidItem item = evaluation.Item!.Value;
        long waited = Math.Min(context.IdleMicros, context.BrokerMicros - campaign.Activities[index].ReadyMicros);
        long here = item.MoveMicros + item.RunMicros + item.ShipMicros;
        bool expectsAssignment = evaluation.IsBest || waited > here
            || (waited > settings.RepeatMicros && AreOthersIdle(campaign, index, self));
        return (expectsAssignment || waited > Math.Min(MaxProposalWaitMicros, here), expectsAssignment);
    }

    // If so, no proposer has a reason to wait for another agent.
    private bool AreOthersIdle(CampaignRecord campaign, int index, AgentId self) =>
        state.View.Members.All(member =>
            member.Agent == self || state.Ledger.HeldMilliCores(member.Agent) == 0
            || !member.Capabilities.CanRun(member.Agent, campaign.Owner, campaign.Spec(index)));

    // The cores per bucket and the slowest speed, cached per view because every bid needs them.
    private (MemberView? Of, int Cores, int SlowestPermille) ViewStats()
    {
        if (!ReferenceEquals(_view.Of, state.View))
        {
            long milliCores = state.View.Members.Sum(member => (long)member.Capabilities.Total.MilliCores);
            _view = (
                state.View,
                (int)(milliCores / 1000 / state.View.Buckets),
                state.View.Members.Min(member => member.Capabilities.SpeedPermille));
        }

        return _view;
    }

    /// <summary>The agent's state while it builds a bid.</summary>
    /// <param name="Lanes">When its cores become free.</param>
    /// <param name="IdleMicros">How long it has had free cores.</param>
    /// <param name="BrokerMicros">The estimated broker time.</param>
    /// <param name="Now">The local time.</param>
    private readonly record struct BidContext(LaneSchedule Lanes, long IdleMicros, long BrokerMicros, Instant Now)
    {
        /// <summary>The free resources of each node; null if no worker is connected.</summary>
        internal TrialPlacement? Trial { get; init; }
    }

    /// <summary>The flags found while listing a bid's items; see <see cref="OwnBid"/>.</summary>
    private record struct Listing(bool HasWork, bool ExpectsProposal, bool ExpectsAssignment, bool IsPartial)
    {
        internal readonly Listing And(Listing other) => new(
            HasWork || other.HasWork,
            ExpectsProposal || other.ExpectsProposal,
            ExpectsAssignment || other.ExpectsAssignment,
            IsPartial || other.IsPartial);
    }

    /// <summary>This agent's evaluation of an activity, reused for similar ones.</summary>
    /// <param name="Campaign">Its campaign.</param>
    /// <param name="Index">The activity.</param>
    /// <param name="IsPermitted">Whether this agent may run it.</param>
    /// <param name="Item">Its local cost; null if this agent does not bid for it.</param>
    private sealed record Evaluation(CampaignRecord Campaign, int Index, bool IsPermitted, BidItem? Item)
    {
        /// <summary>Whether memory and accelerators for it are free and not reserved.</summary>
        internal bool HasRoom { get; init; }

        /// <summary>Whether it may only use what a reservation leaves.</summary>
        internal bool IsBehindReservation { get; init; }

        /// <summary>Whether no other member could run it sooner.</summary>
        internal bool IsBest { get; init; }

        /// <summary>
        /// Whether its run time depends on its name, because its program has not run in its campaign.
        /// </summary>
        internal bool IsPricedByName { get; init; }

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
                && (!IsPricedByName || ActivityKinds.Of(graph).IndexOf(index) == ActivityKinds.Of(graph).IndexOf(Index))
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
