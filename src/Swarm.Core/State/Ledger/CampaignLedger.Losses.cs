using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

// The transitions after an agent has reported lost results, from protocol 10 (docs/design/attempts.md).
internal sealed partial class CampaignLedger
{
    // The wait for an absent holder is a tenth of the time that recomputing takes, within these bounds.
    private const long WaitDivisor = 10;
    private const long MinWaitMicros = 1_000_000;
    private const long MaxWaitMicros = 900_000_000;

    // The log does not show when a member answers again, so its readers try at this interval.
    private const long PollMicros = 5_000_000;

    // A wait that ended this long ago belongs to an earlier outage.
    private const long WaitExpiryMicros = 3_600_000_000;

    private readonly SortedDictionary<ActivityId, HolderWait> _waits = [];

    /// <summary>The longest wait for the holder of one of an activity's inputs, or null.</summary>
    internal HolderWait? WaitOf(CampaignRecord campaign, int reader) => _waits.Count == 0 ? null
        : campaign.ProducersOf(reader)
            .Select(producer => _waits.GetValueOrDefault(new ActivityId(campaign.Graph.Id, producer)))
            .Where(wait => wait.UntilMicros > 0).Cast<HolderWait?>().MaxBy(wait => wait!.Value.UntilMicros);

    /// <summary>Whether a retry names lost results, and the protocol has a rule for them.</summary>
    internal bool ReportsLosses(LogEntry.CampaignRetried retried) =>
        retried.Lost.Count > 0 && _protocol >= ProtocolVersion.RetryOfLosses;

    /// <summary>
    /// Updates the urgency of the results that are made again, after a generator has added activities below them. An
    /// agent that loads a snapshot computes it from the grown graph too.
    /// </summary>
    internal void RerankRemade(CampaignRecord campaign)
    {
        foreach (int i in campaign.Repeated)
        {
            if (campaign.Activities[i].State == ActivityState.Queued)
            {
                Ready.Rerank(campaign, i, _policy.Urgency(campaign.Work(i)));
            }
        }
    }

    /// <summary>Ends the waits for agents that are members again or are evicted.</summary>
    internal void EndWaits() => EndWaits((_, wait) => View.Find(wait.Holder) is not null || _isEvicted(wait.Holder));

    /// <summary>Ends the waits of days for results that can now be made elsewhere.</summary>
    internal void EndIrreplaceableWaits() => EndWaits((producer, wait) =>
        wait.UntilMicros - _micros > MaxWaitMicros && !IsIrreplaceable(Find(producer.Campaign)!, producer.Index)
        && !MissesOnlyResult(Find(producer.Campaign)!));

    /// <summary>Whether a reader has missed a result that will not be made again, and may still return.</summary>
    internal bool MissesOnlyResult(CampaignRecord campaign) =>
        _missing.Keys.Any(missed => missed.Campaign == campaign.Graph.Id && IsOnlyResult(campaign, missed.Index));

    private bool IsOnlyResult(CampaignRecord campaign, int producer) => campaign.Starts.IsUsed(producer)
        && campaign.Activities[producer].Holder.Agent is var holder && !_isEvicted(holder)
        && _capabilitiesOf(holder) is { EndsMicros: 0 };

    private void EndWaits(Func<ActivityId, HolderWait, bool> isOver)
    {
        foreach ((ActivityId producer, HolderWait wait) in _waits.Where(one => one.Value.UntilMicros > 0).ToArray())
        {
            if (!isOver(producer, wait))
            {
                continue;
            }

            _waits[producer] = wait with { UntilMicros = 0 };
            CampaignRecord campaign = Find(producer.Campaign)!;
            foreach (int reader in campaign.Graph.Children(producer.Index))
            {
                if (campaign.Activities[reader].State is ActivityState.Created or ActivityState.Queued)
                {
                    campaign.Activities[reader].DelayMillis = 0;
                }
            }
        }
    }

    // A gateway names only one producer, and so does an agent that has not seen the activation.
    private IReadOnlyList<LostOutput>? LossesIn(CampaignRecord campaign, RunResult result)
    {
        if (_protocol < ProtocolVersion.LostOutputs || campaign.Owner.Site is not null
            || result.Outcome is not ActivityOutcome.Released { Code: ErrorCode.InputMissing } released)
        {
            return null;
        }

        int one = released.MissingProducer;
        if (!campaign.Graph.Parents(result.Activity.Index).Contains(one)
            || campaign.Activities[one].Holder.Agent.IsSite)
        {
            return null;
        }

        return result.Lost ?? [new LostOutput(one, campaign.Activities[one].Attempt, IsDenied: false)];
    }

    // The reader's attempt counts against its limit only if the report changes nothing.
    private void OnInputsLost(
        CampaignRecord campaign, int reader, ChangeReason reason, IReadOnlyList<LostOutput> report, ApplyResult applied)
    {
        LostOutput[] current = [.. report.Where(one => IsIndex(campaign, one.Producer)
            && RecomputePlan.CanBeLost(campaign, one.Producer)
            && campaign.Activities[one.Producer].Attempt == one.Attempt)];
        AgentId witness = campaign.Activities[reader].Holder.Agent;
        HashSet<int> inputs =
            [.. campaign.Graph.Parents(reader).ToArray().Where(parent => !IsLeftOut(campaign, reader, parent))];
        bool isStale = inputs.Any(input => campaign.Activities[input].State != ActivityState.Completed
            || campaign.Activities[input].ReadyMicros > campaign.Activities[reader].ReadyMicros);
        bool isNews = false;
        foreach (LostOutput lost in current)
        {
            isNews |= WitnessesOf(campaign, lost.Producer).Add(witness) && inputs.Contains(lost.Producer);
        }

        // The view itself confirms that a holder is gone.
        int required = EligibleMembers.RequiredWitnesses(campaign, reader, View, _limits().MaxReleases);
        RecomputePlan plan = new(campaign, [.. current.Select(one => one.Producer).Where(producer =>
            View.Find(campaign.Activities[producer].Holder.Agent) is null
            || WitnessesOf(campaign, producer).Count >= required)]);
        if (!isStale && !plan.Wanted.Overlaps(inputs))
        {
            // Other agents must try next, so that several can confirm the loss.
            campaign.MarkFailedAt(reader, witness);
        }

        if (plan.Producers.Count > 0 && BeginWait(campaign, plan, current) is { } wait)
        {
            long seconds = (wait.UntilMicros - _micros) / 1_000_000;
            string why = $"; waiting up to {seconds} s for agent '{wait.Holder}' before "
                + (plan.Producers.Exists(campaign.Starts.IsUsed) ? "giving it up" : "computing it again");
            StatusFacts facts =
                StatusFacts.Of(new Wait(WaitKind.Holder, wait.Holder.Text) { UntilMicros = wait.UntilMicros });
            NextAttempt(campaign, reader, reason with { Message = reason.Message + why, Facts = facts }, applied);
            campaign.Activities[reader].DelayMillis = (int)(Math.Min(wait.UntilMicros - _micros, PollMicros) / 1000);
        }
        else if (plan.Producers.Count > 0 || isStale || isNews)
        {
            NextAttempt(campaign, reader, reason, applied);
            Recompute(campaign, plan, applied);
        }
        else
        {
            TryNextAttempt(campaign, reader, reason, applied);
        }

        // A producer may just have failed permanently, which skips this activity.
        if (!campaign.Activities[reader].State.IsFinal())
        {
            AwaitParents(campaign, reader, applied);
        }
    }

    private SortedSet<AgentId> WitnessesOf(CampaignRecord campaign, int producer)
    {
        ActivityId id = new(campaign.Graph.Id, producer);
        if (!_missing.TryGetValue(id, out SortedSet<AgentId>? witnesses))
        {
            _missing[id] = witnesses = [];
        }

        return witnesses;
    }

    // Returns null if no holder may come back, or if it has had its time.
    private HolderWait? BeginWait(CampaignRecord campaign, RecomputePlan plan, LostOutput[] report)
    {
        HashSet<int> denied = [.. report.Where(one => one.IsDenied).Select(one => one.Producer)];
        AgentId[] absent = [.. plan.Producers.Where(producer => !denied.Contains(producer))
            .Select(producer => campaign.Activities[producer].Holder.Agent).Where(agent => !_isEvicted(agent))];
        ActivityId[] wanted = [.. plan.Wanted.Select(producer => new ActivityId(campaign.Graph.Id, producer))];
        HolderWait[] earlier = [.. wanted.Select(id => _waits.GetValueOrDefault(id))];
        long[] ends = [.. earlier.Select(one => one.UntilMicros).Where(end => end > _micros - WaitExpiryMicros)];
        int count = earlier.Max(one => one.Count) + (ends.Length == 0 ? 1 : 0);
        bool isIrreplaceable = plan.Wanted.Any(one => IsIrreplaceable(campaign, one))
            || plan.Producers.Exists(one => !denied.Contains(one) && IsOnlyResult(campaign, one));
        long until = ends.Length > 0 ? ends.Min()
            : isIrreplaceable ? _micros + LeaseRule.IrreplaceableMicros
            : _micros + (Math.Min(plan.IdealMillis(View) / WaitDivisor, MaxWaitMicros / 1000) * 1000);
        if (absent.Length == 0 || until - _micros < MinWaitMicros || count > _limits().MaxReleases)
        {
            return null;
        }

        HolderWait wait = new(absent[0], until, count);
        Array.ForEach(wanted, id => _waits[id] = wait);
        foreach (int reader in plan.Readers.Where(one => campaign.Activities[one].State == ActivityState.Queued))
        {
            DelayForHolder(campaign, reader);
        }

        return wait;
    }

    // Giving such a result up would only make its agent compute it again when it returns with it.
    private bool IsIrreplaceable(CampaignRecord campaign, int producer) => _protocol >= ProtocolVersion.Leases
        && campaign.Activities[producer].Holder.Agent is var holder && View.Find(holder) is null && !_isEvicted(holder)
        && _capabilitiesOf(holder) is { EndsMicros: 0 } && !CanMove(campaign, producer);

    private void DelayForHolder(CampaignRecord campaign, int reader)
    {
        if (WaitOf(campaign, reader) is { } wait && View.Find(wait.Holder) is null)
        {
            ref ActivityRecord record = ref campaign.Activities[reader];
            record.DelayMillis = int.CreateSaturating(Math.Max(0, wait.UntilMicros - record.ReadyMicros) / 1000);
        }
    }

    private void Recompute(CampaignRecord campaign, RecomputePlan plan, ApplyResult applied)
    {
        AgentId[] witnesses = [.. plan.Wanted.SelectMany(producer => WitnessesOf(campaign, producer)).Distinct()];
        foreach (int reader in plan.Readers)
        {
            campaign.ClearFailedAt(reader, witnesses);
            if (WaitOf(campaign, reader) is not null)
            {
                campaign.Activities[reader].DelayMillis = 0;
            }
        }

        foreach (int producer in plan.Producers)
        {
            AgentId holder = campaign.Activities[producer].Holder.Agent;
            string why = $"no reachable agent holds its outputs, made by agent '{holder}'";
            ReopenLost(campaign, producer, applied);
            Requeue(campaign, producer, new ChangeReason(ErrorCode.InputMissing, why), applied);
        }
    }

    private void ReopenLost(CampaignRecord campaign, int producer, ApplyResult applied)
    {
        if (campaign.IsReused(producer) || campaign.Graph.Activities[producer].IsRepeatable)
        {
            campaign.Reuse.MustRun(producer, "no agent holds its outputs any more");
        }

        Reopen(campaign, producer, applied);
    }

    // A reused result costs what its original run did.
    private int RunMillisOf(CampaignRecord campaign, int index, RunFigures figures) =>
        campaign.Reuse.OriginOf(index)?.Activity is { } origin
        && Find(origin.Campaign)?.Activities[origin.Index] is { State: ActivityState.Completed } original
            ? original.RunMillis : int.CreateSaturating(Math.Max(0, figures.RunMicros / 1000));
}
