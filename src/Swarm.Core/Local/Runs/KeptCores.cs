using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Runs;

/// <summary>
/// The cores that this agent keeps for the next step of a loop. Nothing is preempted, so a loop that lost its cores
/// between two steps would wait for a long step of another campaign in each round (docs/design/scheduling.md).
/// </summary>
internal sealed class KeptCores(ReplicatedState state)
{
    private const long PlacedMicros = 600_000_000;
    private const long BetweenStepsMicros = 10_000_000;
    private const int MaxScanned = 512;

    // The last run of each open campaign, until the campaign gets its next one here.
    private readonly SortedDictionary<CampaignId, (int Index, Instant At, string? Worker)> _ended = [];

    /// <param name="worker">Where it has run; null for the agent's own cores.</param>
    internal void OnEnded(RunOrder order, string? worker, Instant now)
    {
        if (state.Views.Protocol >= ProtocolVersion.Instruments
            && order is { Reuse: null, Spec: { Steers: null, Service: null } }
            && state.Ledger.Find(order.Activity.Campaign) is { IsOpen: true })
        {
            _ended[order.Activity.Campaign] = (order.Activity.Index, now, worker);
        }

        foreach (CampaignId id in _ended.Count > MaxScanned ? _ended.Keys.Where(IsClosed).ToArray() : [])
        {
            _ended.Remove(id);
        }
    }

    internal void OnAssigned(RunOrder order)
    {
        if (order is { Reuse: null, Spec.Service: null })
        {
            _ended.Remove(order.Activity.Campaign);
        }
    }

    /// <summary>What long work must leave free.</summary>
    internal Plan PlanFor(AgentId self, Instant now)
    {
        if (_ended.Count == 0 || state.Policy.BindsEarly || state.View.Find(self) is not { } own)
        {
            return default;
        }

        (Plan plan, bool? isNeeded) = (default, null);
        foreach ((CampaignId id, (int index, Instant at, string? worker)) in _ended.ToArray())
        {
            if (IsClosed(id) || now.Since(at) > PlacedMicros)
            {
                _ended.Remove(id);
                continue;
            }

            // Loops may keep all cores only from work that has somewhere else to go.
            CampaignRecord campaign = state.Ledger.Find(id)!;
            int needs = campaign.Spec(index).Resources.MilliCores;
            (int taken, int all) = worker is null ? (plan.Idle + plan.Owed, own.Capabilities.Resources.MilliCores)
                : (plan.IdleOnWorkers, own.Capabilities.Workers?.Total.MilliCores ?? 0);
            bool isKept = !state.Ledger.IsProgramAway(campaign)
                && ((campaign.Spec(index).Placement != Placement.Anywhere && !IsNeeded())
                    || (now.Since(at) <= BetweenStepsMicros && IsBetweenSteps(campaign, index)
                        && 2 * (taken + needs) <= all));
            if (isKept && !HasReadyStepFor(own, campaign))
            {
                plan = worker is null ? plan with { Idle = plan.Idle + needs }
                    : plan with { OnWorkers = [.. plan.OnWorkers ?? [], (worker, needs)] };
            }
            else if (isKept && worker is null && !IsNeeded())
            {
                plan = plan with { Owed = plan.Owed + needs, Loops = [.. plan.Loops ?? [], id] };
            }
        }

        return plan;

        bool IsNeeded() => isNeeded ??= IsNeededByOtherWork(own);
    }

    private static bool CanRun(Member member, CampaignRecord campaign, int index) =>
        member.Capabilities.CanRun(member.Agent, campaign.Owner, campaign.Spec(index));

    private bool IsClosed(CampaignId id) => state.Ledger.Find(id) is not { IsOpen: true };

    // The newest steps are last.
    private static bool HasReadyStepFor(Member own, CampaignRecord campaign) =>
        campaign.Count(ActivityState.Queued) > 0 && (campaign.Count(ActivityState.Queued) > MaxScanned
            || Enumerable.Range(0, campaign.Activities.Length).TakeLast(MaxScanned)
                .Any(i => campaign.Activities[i].State == ActivityState.Queued && CanRun(own, campaign, i)));

    // The log may not have the result of its last run yet.
    private bool IsBetweenSteps(CampaignRecord campaign, int last) =>
        (state.Ledger.Ready.Shares.Find(campaign.Graph.Id)?.Own.Open ?? 0)
            <= new[] { last, campaign.Graph.Program }.Count(i => i >= 0 && campaign.Activities[i].State.IsOpen())
                + state.Ledger.Services.Hosts.Count(host => host.Campaign == campaign.Graph.Id);

    private bool IsNeededByOtherWork(Member own) => state.Ledger.Ready.ScanAll().Activities.Take(MaxScanned).Any(
        ready => !_ended.ContainsKey(ready.Campaign) && state.Ledger.Find(ready.Campaign) is { } campaign
            && CanRun(own, campaign, ready.Index)
            && !state.View.Members.Any(other => other.Agent != own.Agent && CanRun(other, campaign, ready.Index)));

    /// <param name="Idle">The millicores for the loops that have no ready step for this agent.</param>
    /// <param name="Owed">Those for the others.</param>
    /// <param name="Loops">Those others; null for none.</param>
    /// <param name="OnWorkers">What is idle on workers instead; null for nothing.</param>
    internal readonly record struct Plan(
        int Idle, int Owed, CampaignId[]? Loops, (string Worker, int MilliCores)[]? OnWorkers)
    {
        internal int IdleOnWorkers => OnWorkers?.Sum(one => one.MilliCores) ?? 0;
    }
}
