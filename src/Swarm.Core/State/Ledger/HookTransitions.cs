using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

/// <summary>
/// Keeps a hook out of the ready set until its event has happened, and skips it once that cannot happen any more.
/// </summary>
internal static class HookTransitions
{
    /// <summary>Whether an activity is a hook whose event has not happened.</summary>
    internal static bool IsHeld(CampaignRecord campaign, int index) =>
        campaign.Graph.Activities[index].Hook is not null && !campaign.Gates.ContainsKey(index);

    /// <summary>The final state of a campaign, which its hooks do not affect.</summary>
    internal static ActivityState OutcomeOf(CampaignRecord campaign) =>
        campaign.Program?.State == ProgramState.Canceled ? ActivityState.Canceled
        : campaign.Program?.State == ProgramState.Failed || HasWork(campaign, ActivityState.Failed)
            ? ActivityState.Failed
        : HasWork(campaign, ActivityState.Canceled) ? ActivityState.Canceled
        : ActivityState.Completed;

    /// <summary>Decides the hooks that the changes of an entry concern.</summary>
    internal static void Settle(CampaignLedger ledger, ApplyResult applied)
    {
        ledger.SettlePrograms(applied);
        List<CampaignRecord>? changed = null;
        CampaignRecord? campaign = null;
        for (int i = 0; i < applied.Changes.Count; i++)
        {
            (CampaignId id, int index) = (applied.Changes[i].Campaign, applied.Changes[i].Activity);
            campaign = campaign?.Graph.Id == id ? campaign : ledger.Find(id)!;
            if (campaign.Graph.Hooks.Count == 0 || campaign.IsFinal)
            {
                continue;
            }

            if (!(changed ??= []).Contains(campaign))
            {
                changed.Add(campaign);
            }

            // A hook's own change counts too: it may have been generated or retried after its target ended.
            if (index >= 0 && campaign.Graph.Activities[index].Hook is { Target: { } name })
            {
                campaign.Graph.TryFind(name, out index);
            }

            foreach (int hook in index < 0 ? [] : campaign.Graph.Hooks[index])
            {
                SettleForActivity(ledger, campaign, hook, index, applied);
            }

            int join = index < 0 || ledger.Protocol < ProtocolVersion.BlockHooks
                ? -1 : BlockHooks.JoinStartedBy(campaign.Graph, index);
            foreach (int hook in join < 0 ? [] : campaign.Graph.Hooks[join])
            {
                SettleForActivity(ledger, campaign, hook, join, applied);
            }
        }

        changed?.ForEach(one => SettleForCampaign(ledger, one, applied));
    }

    /// <summary>Decides the hooks of all unfinished campaigns, and ends those that have nothing left to run.</summary>
    internal static void SettleAll(CampaignLedger ledger, ApplyResult applied)
    {
        foreach (CampaignRecord campaign in ledger.Campaigns.Where(campaign => !campaign.IsFinal))
        {
            for (int target = 0; target < campaign.Activities.Length; target++)
            {
                foreach (int hook in campaign.Graph.Hooks[target])
                {
                    SettleForActivity(ledger, campaign, hook, target, applied);
                }
            }

            SettleForCampaign(ledger, campaign, applied);
        }
    }

    /// <summary>The hooks that have ended and get another event because some activities are retried.</summary>
    internal static int[] RearmedBy(CampaignRecord campaign, SortedSet<int> retried)
    {
        CampaignGraph graph = campaign.Graph;
        int[] work = graph.Hooks.Count == 0 ? [] : [.. retried.Where(index => graph.Activities[index].Hook is null)];
        return work.Length == 0
            ? []
            : [.. work.SelectMany(index => graph.Hooks[index]).Concat(ClosingHooks(campaign))
                .Where(hook => campaign.Activities[hook].State.IsFinal())];
    }

    /// <summary>Makes those hooks wait for their next event.</summary>
    internal static void Rearm(CampaignRecord campaign, SortedSet<int> retried)
    {
        foreach (int hook in RearmedBy(campaign, retried))
        {
            campaign.Gates.Remove(hook);
            campaign.SetOutputs(hook, null);
        }
    }

    /// <summary>
    /// The hooks of an end that have reported a failure, although a retry has since succeeded. They were in progress
    /// during that retry, which therefore did not rearm them. After a cancellation nothing is owed.
    /// </summary>
    internal static int[] OwedSuccess(CampaignLedger ledger, CampaignRecord campaign) =>
        ledger.Protocol < ProtocolVersion.LateSuccess || campaign.Count(ActivityState.Canceled) > 0 ? [] :
        [
            .. campaign.Gates.Where(gate => gate.Value.Event == HookEvent.Failure).Select(gate => gate.Key)
                .Where(hook => campaign.Activities[hook].State.IsFinal()
                    && campaign.Graph.Activities[hook].Hook is { On: HookEvent.End } end
                    && (end.Target is not { } name ? OutcomeOf(campaign) == ActivityState.Completed
                        : campaign.Graph.TryFind(name, out int target)
                            && campaign.Activities[target].State == ActivityState.Completed)),
        ];

    /// <summary>An activity with the variables that describe its event, if it is a hook.</summary>
    internal static ActivitySpec WithEvent(CampaignRecord campaign, int index, ActivitySpec spec) =>
        spec.Hook is { } hook && campaign.Gates.TryGetValue(index, out OpenGate gate)
            ? spec with
            {
                Environment = new Dictionary<string, string>(spec.Environment, StringComparer.Ordinal)
                {
                    [ActivityHook.EventVariable] = gate.Event.ToString().ToLowerInvariant(),
                    [ActivityHook.IdVariable] = $"{campaign.Graph.Id}-{index}-{gate.Change}",
                    [ActivityHook.CampaignVariable] = campaign.Graph.Name,
                    [ActivityHook.ActivityVariable] =
                        hook.Target ?? (gate.Event == HookEvent.Failure ? CauseOfFailure(campaign) : ""),
                },
            }
            : spec;

    // A cancellation records no root cause, and a retry of other activities clears it.
    private static string CauseOfFailure(CampaignRecord campaign)
    {
        if (campaign.RootCause >= 0)
        {
            return campaign.Graph.Activities[campaign.RootCause].Name;
        }

        ActivityState outcome = OutcomeOf(campaign);
        return outcome == ActivityState.Completed ? "" : campaign.Graph.Activities
            .Where((activity, index) => activity.Hook is null && campaign.Activities[index].State == outcome
                && campaign.Program?.Excused.Contains(index) != true)
            .FirstOrDefault()?.Name ?? "";
    }

    private static bool HasWork(CampaignRecord campaign, ActivityState state) =>
        campaign.Count(state) > campaign.Graph.Hooks.SelectMany(one => one.Hooks)
            .Union(campaign.Program?.Excused ?? []).Count(index => campaign.Activities[index].State == state);

    private static IEnumerable<int> ClosingHooks(CampaignRecord campaign) =>
        campaign.Graph.Hooks[-1].Where(hook => campaign.Graph.Activities[hook].Hook!.IsClosing);

    private static int[] UnfinishedClosingHooks(CampaignRecord campaign) =>
        [.. ClosingHooks(campaign).Where(hook => !campaign.Activities[hook].State.IsFinal())];

    private static void ReportSuccess(CampaignLedger ledger, CampaignRecord campaign, int hook, ApplyResult applied)
    {
        campaign.SetOutputs(hook, null);
        ledger.Reset(campaign, hook);
        campaign.Gates[hook] = new OpenGate(campaign.LastChange, HookEvent.Success);
        ledger.AwaitParents(campaign, hook, applied);
    }

    private static void SettleForActivity(
        CampaignLedger ledger, CampaignRecord campaign, int hook, int target, ApplyResult applied)
    {
        ActivityState state = campaign.Activities[target].State;
        bool isStart = campaign.Graph.Activities[hook].Hook!.On == HookEvent.Start;
        if (ledger.Protocol >= ProtocolVersion.BlockHooks && BlockHooks.IsJoin(campaign.Graph.Activities[target]))
        {
            string generator = Expansion.GeneratorOf(campaign.Graph.Activities[target].Name);
            if (isStart && campaign.Graph.TryFind(generator, out int first))
            {
                (target, state) = (first, campaign.Activities[first].State);
            }
            else if (state == ActivityState.Skipped)
            {
                // SettleForBlocks decides it, when the rest of the block has ended.
                return;
            }
        }

        if (state.IsFinal() || (isStart && state.IsOpen() && !campaign.IsReuseCheck(target)))
        {
            HookEvent? happened =
                state is ActivityState.Canceled or ActivityState.Skipped || campaign.IsReused(target) ? null
                : isStart ? HookEvent.Start
                : state == ActivityState.Completed ? HookEvent.Success
                : HookEvent.Failure;
            Decide(ledger, campaign, hook, happened, applied);
        }
    }

    private static void SettleForBlocks(CampaignLedger ledger, CampaignRecord campaign, ApplyResult applied)
    {
        foreach ((int join, IReadOnlyList<int> hooks) in campaign.Graph.Hooks.Where(one => one.Target >= 0
            && campaign.Activities[one.Target].State == ActivityState.Skipped
            && BlockHooks.IsJoin(campaign.Graph.Activities[one.Target])
            && one.Hooks.Any(hook => campaign.Activities[hook].State == ActivityState.Created)
            && BlockHooks.HasEnded(campaign, one.Target)))
        {
            HookEvent? happened = BlockHooks.HasFailed(campaign, join) ? HookEvent.Failure : null;
            foreach (int hook in hooks)
            {
                Decide(ledger, campaign, hook, happened, applied);
            }
        }
    }

    private static void SettleForCampaign(CampaignLedger ledger, CampaignRecord campaign, ApplyResult applied)
    {
        if (ledger.Protocol >= ProtocolVersion.BlockHooks && campaign.Count(ActivityState.Skipped) > 0)
        {
            SettleForBlocks(ledger, campaign, applied);
        }

        int[] closing = UnfinishedClosingHooks(campaign);
        if (!campaign.IsOpen && campaign.FinalCount + closing.Length == campaign.Activities.Length)
        {
            Array.ForEach(OwedSuccess(ledger, campaign), hook => ReportSuccess(ledger, campaign, hook, applied));
            closing = UnfinishedClosingHooks(campaign);
        }

        foreach (int hook in campaign.Graph.Hooks[-1].Where(hook => !campaign.Graph.Activities[hook].Hook!.IsClosing))
        {
            Decide(ledger, campaign, hook, HookEvent.Start, applied);
        }

        if (!campaign.IsOpen && campaign.FinalCount + closing.Length == campaign.Activities.Length)
        {
            HookEvent happened = OutcomeOf(campaign) == ActivityState.Completed ? HookEvent.Success : HookEvent.Failure;
            Array.ForEach(closing, hook => Decide(ledger, campaign, hook, happened, applied));
        }

        ledger.EndIfFinal(campaign, applied);
    }

    private static void Decide(
        CampaignLedger ledger, CampaignRecord campaign, int hook, HookEvent? happened, ApplyResult applied)
    {
        if (campaign.Activities[hook].State != ActivityState.Created || campaign.Gates.ContainsKey(hook))
        {
            return;
        }

        HookEvent awaited = campaign.Graph.Activities[hook].Hook!.On;
        if (happened is { } actual && (awaited == actual || awaited == HookEvent.End))
        {
            campaign.Gates[hook] = new OpenGate(campaign.LastChange, actual);
            ledger.AwaitParents(campaign, hook, applied);
        }
        else
        {
            campaign.Set(hook, ActivityState.Skipped);
            ChangeReason reason = new(ErrorCode.None, "the event of this hook did not happen");
            ledger.RecordChange(campaign, hook, ActivityState.Skipped, applied, reason);
        }
    }
}
