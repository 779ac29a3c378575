using Swarm.Core.Messages;
using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State.Decisions;
using Swarm.Core.State.History;
using Swarm.Core.State.Ledger;
using Swarm.Core.State.Membership;
using Swarm.Core.State.Overlay;
using Swarm.Core.State.Policy;
using Swarm.Core.State.Retention;
using Swarm.Core.State.Sites;
using Swarm.Core.State.Snapshots;
using Swarm.Core.State.Triggers;
using Swarm.Core.Views;

namespace Swarm.Core.State;

/// <summary>
/// The replicated state machine. Whether an entry is valid depends only on the entries before it, so all agents that
/// have applied the same prefix of the log have the same state.
/// </summary>
internal sealed partial class ReplicatedState
{
    private readonly DecisionState _decisions = new();
    private readonly WorkerOffers _workers = new();
    private readonly Func<PolicyKind, ISchedulingPolicy> _createPolicy;

    internal ReplicatedState(CoreSettings settings, ulong policySeed = 0)
    {
        PlanningInputs facts = new(() => View.Members, (_, _, _) => 0, (_, _) => settings.UnknownBytesPerSecond);
        _createPolicy = kind => SchedulingPolicies.Of(kind, new Rng(policySeed), facts);
        Policy = _createPolicy(settings.Policy);
        Ledger = new CampaignLedger(
            () => Limits,
            Policy,
            agent => Views.Roster.Find(agent)?.Capabilities,
            agent => Views.Bans.GetEvictionReason(agent) is not null,
            () => Sites!,
            (campaign, index) => LearnedOf(campaign, index) is { } runs ? (runs.Memory, runs.Time) : default);
        History = new RunHistory(
            settings.UnknownRunMicros,
            settings.UnknownOutputBytes,
            (graph, index) => Ledger.Find(graph.Id) is { } campaign
                ? (LearnedOf(campaign, index), campaign.Sizes.InputBytesOf(index)) : default);
        Performance = new AgentPerformanceTracker(settings, History);
        Triggers = new TriggerTable(Ledger);
        Sites = new SiteTable(Ledger);
        Retention = new RetentionState(Ledger, Triggers, Views);
    }

    internal MembershipState Views { get; } = new();

    /// <summary>The overlay rings used for gossip.</summary>
    internal RingState Rings { get; } = new();

    /// <summary>The campaigns and their activities.</summary>
    internal CampaignLedger Ledger { get; }

    /// <summary>The triggers, which start campaigns.</summary>
    internal TriggerTable Triggers { get; }

    /// <summary>The links to other sites.</summary>
    internal SiteTable Sites { get; }

    /// <summary>Run time and output size estimates.</summary>
    internal RunHistory History { get; }

    /// <summary>Run times and peak memory by kind of activity, across campaigns.</summary>
    internal KindHistory Kinds { get; } = new();

    /// <summary>Each agent's load and measured speed.</summary>
    internal AgentPerformanceTracker Performance { get; }

    /// <summary>Each agent's recent failures.</summary>
    internal FailureBackoff Backoff { get; } = new();

    /// <summary>The position of the last snapshot, and the work since.</summary>
    internal SnapshotState Snapshots { get; } = new();

    /// <summary>How much work each proposer may still assign to itself, and which ones exceeded that.</summary>
    internal ProposerShares ProposerShares { get; } = new();

    /// <summary>The scheduling policy: the one that an operator has set, or else this agent's own.</summary>
    internal ISchedulingPolicy Policy { get; private set; }

    /// <summary>What an operator has set with <c>swarm policy set</c>.</summary>
    internal PolicyState SharedPolicy { get; } = new();

    /// <summary>What an operator has set with <c>swarm data copies</c>.</summary>
    internal CopiesSetting Copies { get; } = new();

    /// <summary>What an operator has set with <c>swarm campaign retention</c>.</summary>
    internal RetentionState Retention { get; }

    /// <summary>The sequence number of the last applied entry.</summary>
    internal ulong AppliedSequence { get; private set; }

    /// <summary>The latest broker timestamp of an entry. It never decreases.</summary>
    internal long BrokerMicros { get; private set; }

    /// <summary>An estimate of the broker's current time, for timers. It is not replicated.</summary>
    internal BrokerClock Clock { get; } = new();

    /// <summary>
    /// The log's working time, used for attempt deadlines: broker time with long idle gaps shortened.
    /// </summary>
    internal long WorkMicros { get; private set; }

    /// <summary>The current view, with the members' workers.</summary>
    internal MemberView View => _workers.View ?? Views.View;

    /// <summary>The timeouts and counts of the founding entry.</summary>
    internal ReplayLimits Limits => Views.Rules.Limits;

    /// <summary>This agent's capabilities, with the workers and the cluster that the log knows.</summary>
    internal Capabilities WithWorkers(AgentId self, Capabilities own) =>
        _workers.View?.Find(self)?.Capabilities is { Workers: not null } known ? known
        : own.ClusterPlugins.Count == 0 ? own : View.Find(self)?.Capabilities ?? own;

    /// <summary>The committee of a bucket.</summary>
    internal Committee CommitteeOf(int bucket) => _decisions.CommitteeOf(bucket);

    /// <summary>The committee of a slot of the current view, in the order of its proposers.</summary>
    internal Committee CommitteeOf(Slot slot) => _decisions.CommitteeOf(slot);

    /// <summary>The slot that a bucket decides next.</summary>
    internal Slot NextSlot(int bucket) => _decisions.NextSlot(bucket);

    /// <summary>
    /// Whether a bucket's first proposer keeps deciding batches without effect while work is ready. A correct proposer
    /// does so for at most the pipeline depth.
    /// </summary>
    internal bool IsProposerStalling(Slot slot) =>
        _decisions.IneffectiveCount(slot.Bucket) > Views.Rules.Depth && Ledger.Ready.CountIn(slot.Bucket) > 0
        && CommitteeOf(slot).Proposer(0) == CommitteeOf(NextSlot(slot.Bucket)).Proposer(0);

    /// <summary>
    /// Whether an assignment counts against a proposer's allowance: it is to the proposer, the attempt is ready, and
    /// another member could run it.
    /// </summary>
    internal bool IsChargedTo(MemberKey proposer, BatchItem item)
    {
        if (item.IsRevocation || item.Winner != proposer || !Ledger.IsReady(item.Activity, item.Attempt))
        {
            return false;
        }

        CampaignRecord campaign = Ledger.Find(item.Activity.Campaign)!;
        ActivitySpec spec = campaign.Spec(item.Activity.Index);
        return View.Members.Any(
            other => other.Key != proposer && other.Capabilities.CanRun(other.Agent, campaign.Owner, spec));
    }

    /// <summary>
    /// Whether an agent leaves an activity to others, because its kind has needed more memory than the agent offers and
    /// another member has that much. A declared request is the activity's limit, so it takes precedence.
    /// </summary>
    internal bool IsLeftToLarger(CampaignRecord campaign, int index, Capabilities own, long brokerMicros) =>
        (Kinds.MaxMemoryBytes > own.Resources.MemoryBytes
            || (campaign.Sizes.InputBytesOf(index) > 0 && LearnedOf(campaign, index) is { DoesMemoryGrow: true }))
        && campaign.Spec(index).Resources.MemoryBytes == 0
        && !own.Submits(campaign.Spec(index))
        && LikelyPeakOf(campaign, index) is var needed && needed > own.Resources.MemoryBytes
        && own.Workers?.Shapes.Any(shape => shape.Resources.MemoryBytes >= needed) != true
        && Ledger.HasTakerWith(needed, campaign, index, brokerMicros);

    /// <summary>The most memory that earlier runs suggest for an activity; 0 if none was measured.</summary>
    internal long LikelyPeakOf(CampaignRecord campaign, int index) =>
        LearnedOf(campaign, index)?.Memory?.At(campaign.Sizes.InputBytesOf(index)).Seen ?? 0;

    /// <summary>
    /// The runs that guide an activity's placement. There are none while older agents may be members, because a
    /// proposer reports a bid below its own estimate as false.
    /// </summary>
    internal KindSamples? LearnedOf(CampaignRecord campaign, int index) =>
        campaign.HasControls ? Kinds.Of(campaign.Owner.Name, campaign.Graph, index) : null;

    /// <summary>Applies the next entry and records its changes.</summary>
    internal void Apply(AgentInput.LogEntryRead entry, ApplyResult result)
    {
        Invariant.That(entry.Sequence > AppliedSequence, "the log is read in order, each entry once");
        result.Clear();
        AppliedSequence = entry.Sequence;
        if (entry.Event is LogEntry.ProtocolActivated)
        {
            Activate(entry, result);
            return;
        }

        if (entry.Event.IsForHost)
        {
            return;
        }

        if (!entry.Event.IsKnownIn(Views.Protocol))
        {
            result.IgnoreReason = $"protocol {Views.Protocol} has no such entry";
            return;
        }

        WorkMicros += Math.Clamp(entry.BrokerMicros - BrokerMicros, 0, Limits.MaxSilenceMicros);
        BrokerMicros = Math.Max(BrokerMicros, entry.BrokerMicros);
        BeginEntry();
        Ledger.OnEntryFrom(entry.Author);
        Ledger.Archive.Restore(entry, result);
        if (MembershipState.IsMembershipEntry(entry.Event))
        {
            ApplyView(entry, result);
        }
        else
        {
            ApplyWork(entry, result);
        }

        EndEntry(entry, result);
        if (entry.Event is LogEntry.SnapshotRequested request)
        {
            result.IgnoreReason = Snapshots.Apply(entry, request, Views);
            result.Snapshot = result.IgnoreReason is null ? TakeSnapshot() : null;
        }
    }

    private void Activate(AgentInput.LogEntryRead entry, ApplyResult result)
    {
        // Older agents skip an entry of a kind that they do not know, so it must not move the log's time either.
        result.IgnoreReason = Views.Apply(entry, BrokerMicros);
        if (result.IgnoreReason is null && Views.Protocol >= ProtocolVersion.CampaignEnds)
        {
            // The older rules may have left a campaign running with nothing to run.
            BeginEntry();
            HookTransitions.SettleAll(Ledger, result);
            EndEntry(entry, result);
        }
    }

    private void BeginEntry()
    {
        Ledger.BeginEntry(AppliedSequence, BrokerMicros, WorkMicros, Views.Protocol);
        Ledger.Ready.BeginEntry(AppliedSequence, BrokerMicros, Views.Protocol);
        Performance.BeginEntry(Views.Protocol);
    }

    // The steps that follow from the changes of any entry.
    private void EndEntry(AgentInput.LogEntryRead entry, ApplyResult result)
    {
        if (result.IsViewNew || result.AffectsSites || entry.Event is LogEntry.MemberEvicted or LogEntry.WorkersOffered)
        {
            Ledger.ReviewLeases();
            Ledger.EndIrreplaceableWaits();
        }

        if (result.IsViewNew || entry.Event is LogEntry.SiteRequested or LogEntry.WorkersOffered
            or (LogEntry.SiteReported and not LogEntry.SiteReported { Event: SiteEvent.Heard, Offer: null }))
        {
            Sites.ReviewLeases(BrokerMicros);
        }

        Ledger.StopAfterFailures(result);
        Ledger.WakeDue(result);
        Ledger.ReleaseUnblocked(result);
        HookTransitions.Settle(Ledger, result);
        Ledger.ContinueLapsed(result);
        UpdateStatistics(result);
        Sites.Track(result);
        if (Policy is BanditPolicy bandit)
        {
            Learn(bandit.Outcomes, result);
        }

        // After the statistics, because a reuse check says nothing about an agent's load or speed.
        (int settled, int counted) = (result.Changes.Count, result.Closed.Count);
        Ledger.AssignChecks(result);
        if (Views.Protocol >= ProtocolVersion.CampaignEnds)
        {
            // The end of a campaign frees its instruments, and the next activity in their queue may fail at once.
            // A call whose turn has come may join such a queue.
            do
            {
                EndCampaigns(settled, result);
                settled = result.Changes.Count;
                Ledger.Services.Settle(result);
                Ledger.Instruments.Settle(BrokerMicros, result);
                Ledger.AssignChecks(result);
            }
            while (settled < result.Changes.Count);
        }

        // The end of a service frees what it has held.
        CountClosed(result, Views.Protocol >= ProtocolVersion.Services ? counted : result.Closed.Count);
        Ledger.AbandonTaken(result);
        Sites.TrackChecks(result);
        ApprovalTransitions.Announce(Ledger, result);
        Snapshots.Count(entry.Event, result, Ledger);
    }

    // A check that no agent can take may skip activities, which concerns hooks, and a hook may need further checks.
    // Each hook is decided once, so this ends.
    private void EndCampaigns(int settled, ApplyResult result)
    {
        while (settled < result.Changes.Count)
        {
            Ledger.ReleaseUnblocked(result);
            HookTransitions.Settle(Ledger, result);
            settled = result.Changes.Count;
            Ledger.AssignChecks(result);
        }

        Ledger.EndChanged(result);
    }

    private void UpdateStatistics(ApplyResult result)
    {
        foreach (EndedRun run in result.Ended)
        {
            Backoff.Add(run.Agent, run.Graph.Id, run.IsSuccess, BrokerMicros);
            if (run.IsSuccess)
            {
                long micros = Performance.OnSucceeded(run, View.Find(run.Agent), BrokerMicros);
                History.Add(run.Graph, run.Index, micros, run.OutputBytes);
                Kinds.Add(run.Owner, run.Graph, run.Index, micros, run.PeakMemoryBytes, run.InputBytes);
            }
        }

        foreach ((CampaignRecord campaign, int index, long micros, long memoryBytes) in result.Killed)
        {
            long inputBytes = campaign.Sizes.InputBytesOf(index);
            Kinds.Add(campaign.Owner.Name, campaign.Graph, index, micros, memoryBytes, inputBytes, isKilled: true);
        }

        CountClosed(result, 0);
        foreach ((ActivityId activity, _, MemberKey winner) in result.Opened)
        {
            if (View.Find(winner.Agent) is { } member)
            {
                Performance.OnOpened(Ledger.Find(activity.Campaign)!, activity.Index, member, BrokerMicros);
            }
        }
    }

    private void CountClosed(ApplyResult result, int first)
    {
        for (int i = first; i < result.Closed.Count; i++)
        {
            Performance.OnClosed(result.Closed[i].Activity, result.Closed[i].Holder.Agent, BrokerMicros);
        }
    }

    private void Learn(OutcomeTable outcomes, ApplyResult result)
    {
        foreach (EndedRun run in result.Ended)
        {
            outcomes.OnEnded(run.Agent, Ledger.Find(run.Graph.Id)!.KindOf(run.Index), run.IsSuccess, BrokerMicros);
        }

        foreach ((ActivityId activity, _, MemberKey winner) in result.Opened)
        {
            outcomes.OnOpened(winner.Agent, Ledger.Find(activity.Campaign)!.KindOf(activity.Index), BrokerMicros);
        }
    }

    private void AdoptSharedPolicy()
    {
        if (SharedPolicy.Kind is { } kind)
        {
            Policy = kind == PolicyKind.Weighted ? new WeightedPolicy(SharedPolicy.Settings!.Weights)
                : kind == PolicyKind.Bandit ? new BanditPolicy(SharedPolicy.Outcomes)
                : _createPolicy(kind);
            Ledger.SetPolicy(Policy);
        }
    }

    private void ApplyView(AgentInput.LogEntryRead entry, ApplyResult result)
    {
        long epoch = View.Epoch;
        result.IgnoreReason = Views.Apply(entry, BrokerMicros);
        result.Joining = result.IgnoreReason is null && entry.Event is LogEntry.Joining
            ? Views.Roster.Find(entry.Author) : null;
        result.Banned = result.IgnoreReason is null ? (entry.Event as LogEntry.MemberBanned)?.Proof : null;
        if (result.Joining is not null && entry.Event is LogEntry.Joining { Previous: { Sequence: > 0 } before })
        {
            Ledger.OnProcessSurvived(new MemberKey(entry.Author, before));
        }

        if (result.IgnoreReason is null && entry.Event is LogEntry.Leaving leaving)
        {
            Ledger.OnLeaving(new MemberKey(entry.Author, leaving.Incarnation), leaving.IsRestart);
        }

        result.IsViewNew = Views.View.Epoch != epoch;
        if (result.IsViewNew)
        {
            _workers.OnViewChanged(Views.View);
            _decisions.Reset(Views);
            ProposerShares.OnViewChanged(View, BrokerMicros);
            Sites.OnViewChanged(View, BrokerMicros);
            Ledger.OnViewChanged(
                View, agent => Views.Roster.IsLeaving(agent) || Views.Bans.GetEvictionReason(agent) is not null,
                result);
        }

        if (result.IsViewNew || entry.Event is LogEntry.MemberEvicted)
        {
            Ledger.EndWaits();
            Ledger.WakeReaders(result);
        }
    }

    private void ApplyWork(AgentInput.LogEntryRead entry, ApplyResult applied)
    {
        switch (entry.Event)
        {
            case LogEntry.CampaignSubmitted { Firing: not null } fired:
                Triggers.Fire(HostingRules.Localise(Sites, fired), entry.Author, View, BrokerMicros, applied);
                break;
            case LogEntry.TriggerAdded added:
                applied.IgnoreReason = Triggers.Add(added, BrokerMicros);
                break;
            case LogEntry.TriggerUpdated updated:
                applied.IgnoreReason = Triggers.Update(updated, BrokerMicros);
                break;
            case LogEntry.TriggerRequested requested:
                applied.IgnoreReason = Triggers.Apply(requested, BrokerMicros);
                break;
            case LogEntry.CampaignSubmitted submitted:
                HostingRules.Submit(Sites, Ledger, submitted, BrokerMicros, applied);
                break;
            case LogEntry.SiteRequested requested:
                applied.IgnoreReason = Sites.Apply(requested, entry.Sequence, BrokerMicros, applied);
                applied.AffectsSites = true;
                break;
            case LogEntry.SiteEntry:
                applied.IgnoreReason = DelegationTransitions.Apply(Sites, Ledger, entry, BrokerMicros, applied);
                applied.AffectsSites = true;
                break;
            case LogEntry.TrustListUpdated trusted:
                applied.IgnoreReason = trusted.Problem;
                break;
            case LogEntry.CampaignAppended appended:
                Ledger.Append(entry.Author, appended, Sites.Name, applied);
                break;
            case LogEntry.CampaignCanceled canceled:
                Ledger.Cancel(canceled, applied);
                break;
            case LogEntry.ActivitiesCanceled canceled:
                Ledger.Cancel(canceled, applied);
                break;
            case LogEntry.ApprovalDecided decided:
                ApprovalTransitions.Decide(Ledger, decided, applied);
                break;
            case LogEntry.CampaignRetried retried:
                Ledger.Retry(entry.Author, retried, applied);
                if (applied.IgnoreReason is null && Views.Protocol >= ProtocolVersion.Waits)
                {
                    Triggers.OnRetried(retried.Campaign);
                }

                break;
            case LogEntry.CampaignDeleted deleted:
                Ledger.Archive.Delete(deleted, applied);
                break;
            case LogEntry.CampaignPinned pinned:
                applied.IgnoreReason = Ledger.Archive.Pin(pinned);
                break;
            case LogEntry.RetentionChanged changed:
                applied.IgnoreReason = Retention.Change(entry.Author, changed);
                break;
            case LogEntry.RetentionDue:
                applied.IgnoreReason = Retention.Enforce(entry.Author, BrokerMicros, applied);
                break;
            case LogEntry.CopiesChanged changed:
                applied.IgnoreReason = Copies.Change(entry.Author, changed, Views);
                break;
            case LogEntry.WorkersOffered offered:
                applied.IgnoreReason = _workers.Apply(entry.Author, offered, Views.View, Views.Protocol);
                Ledger.OnWorkersChanged(View);
                break;
            case LogEntry.PolicyChanged changed:
                applied.IgnoreReason = SharedPolicy.Change(entry, changed, Views, BrokerMicros);
                if (applied.IgnoreReason is null)
                {
                    AdoptSharedPolicy();
                }

                break;
            case LogEntry.QueueAdvised advised:
                applied.IgnoreReason = SharedPolicy.Advise(entry.Author, advised, Views, BrokerMicros);
                break;
            case LogEntry.SnapshotRequested:
                break;
            case LogEntry.Assigned assigned:
                Assign(assigned, applied);
                break;
            case LogEntry.RingsInstalled installed:
                applied.IgnoreReason = Rings.Apply(installed, Views);
                applied.Rings = applied.IgnoreReason is null ? installed.Rings : null;
                break;
            case LogEntry.Running running when running.Author.Agent == entry.Author:
                foreach (RunReport report in running.Runs)
                {
                    Ledger.Report(running.Author, report, applied);
                }

                break;
            case LogEntry.Finished finished when finished.Author.Agent == entry.Author:
                foreach (RunResult result in finished.Runs)
                {
                    Ledger.End(finished.Author, result, applied);
                }

                break;
            case LogEntry.Running or LogEntry.Finished:
                applied.IgnoreReason = "it reports for an agent other than its author";
                break;
            default:
                throw Invariant.Unreachable(entry.Event);
        }
    }

    // The decision consumes the slot whatever its batch contains. Each assignment is then validated separately.
    private void Assign(LogEntry.Assigned assigned, ApplyResult result)
    {
        result.IgnoreReason = _decisions.Apply(assigned);
        if (result.IgnoreReason is null)
        {
            result.Decided = assigned;
            AssignWithinShare(assigned, result);
            _decisions.RecordEffect(assigned, hadEffect: result.Opened.Count + result.Closed.Count > 0);
        }
    }

    private void AssignWithinShare(LogEntry.Assigned assigned, ApplyResult result)
    {
        (Slot slot, MemberKey proposer) = (assigned.Slot, assigned.Batch.Proposer);
        Committee committee = CommitteeOf(slot);
        bool isLimited = Views.RotatesProposers && ProposerShares.AppliesTo(committee, assigned.Certificate.Ballot)
            && View.Has(proposer);
        long allowance = isLimited
            ? ProposerShares.Allowance(slot.Bucket, committee, View.Find(proposer.Agent)!, keepsCredit: true) : 0;
        (int own, int ignored) = (0, 0);
        foreach (BatchItem item in assigned.Batch.Items)
        {
            bool isCharged = isLimited && IsChargedTo(proposer, item) && Ledger.HasEffect(item);
            if (isCharged && own >= allowance)
            {
                ignored++;
                continue;
            }

            own += isCharged ? 1 : 0;
            Ledger.Assign(item, result);
        }

        if (Views.RotatesProposers && committee.Quorum.Faults > 0)
        {
            ProposerShares.Add(slot, committee, proposer, own, result.Opened.Count(one => one.Winner != proposer));
        }

        if (ignored > 0)
        {
            ShareViolation violation = new(proposer, slot, ignored, BrokerMicros);
            result.ShareExceeded = ProposerShares.Report(violation) ? violation : null;
        }
    }
}
