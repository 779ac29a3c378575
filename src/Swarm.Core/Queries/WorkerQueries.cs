using Swarm.Core.Authorisation;
using Swarm.Core.Local.Runs;
using Swarm.Core.Local.Workers;
using Swarm.Core.Primitives;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

namespace Swarm.Core.Queries;

/// <summary>Queries about workers, and about the work that waits for more of them.</summary>
public sealed class WorkerQueries
{
    // First fit looks only at the last few nodes, so that thousands of them cost no more than a few.
    private const int MaxOpenNodes = 8;
    private const int MaxScanned = 1 << 15;
    private const int MaxUrgent = 1 << 10;
    private const int MaxNamed = 8;

    private readonly ReplicatedState _state;
    private readonly WorkerTable _workers;
    private readonly WorkAuthorizer _authorizer;

    internal WorkerQueries(ReplicatedState state, WorkerTable workers, WorkAuthorizer authorizer) =>
        (_state, _workers, _authorizer) = (state, workers, authorizer);

    /// <summary>Whether a campaign has an activity that has not started, or a program that may add one.</summary>
    public bool HasWorkAhead => _state.Ledger.Campaigns.Any(one => !one.IsFinal && (one.Program is { IsOpen: true }
        || one.Count(ActivityState.Created) + one.Count(ActivityState.Queued) + one.Count(ActivityState.Assigned) > 0));

    /// <summary>Whether runs may still be placed on a worker of this agent.</summary>
    public bool Has(string worker) => _workers.Has(worker);

    /// <summary>Whether an activity could run at this site without one of this agent's workers.</summary>
    public bool CanMove(ActivityId activity, AgentId self, string worker, Instant now) =>
        _state.Ledger.Find(activity.Campaign) is not { } campaign
        || _workers.CouldRunWithout(worker, _workers.DemandOf(campaign, activity.Index), now)
        || _state.View.Members.Any(other => other.Agent != self
            && _authorizer.GetRefusalReason(other, campaign.Owner, campaign.Spec(activity.Index)) is null);

    /// <summary>
    /// How many more nodes of each group the ready work would fill. Earlier groups go first, and a group with GPUs gets
    /// only what no group without them can run.
    /// </summary>
    /// <param name="self">This agent.</param>
    /// <param name="groups">The shape of each group, and how many more nodes it may have.</param>
    /// <param name="now">The current time.</param>
    public int[] GetWantedNodes(AgentId self, IReadOnlyList<(WorkerShape Shape, int MaxNodes)> groups, Instant now)
    {
        List<Resources>[] nodes = [.. groups.Select(_ => new List<Resources>())];
        TrialPlacement connected = new(new Resources(0), _workers.Available(now), now);
        long brokerMicros = _state.Clock.EstimateMicros(now);
        ReadyScan scan = _state.Ledger.Ready.ScanAll();
        foreach (ReadyActivity ready in scan.Activities.Take(MaxScanned)
            .TakeWhile(_ => groups.Index().Any(one => nodes[one.Index].Count < one.Item.MaxNodes)))
        {
            CampaignRecord campaign = _state.Ledger.Find(ready.Campaign)!;
            WorkerDemand demand = _workers.DemandOf(campaign, ready.Index);
            int[] able = [.. Enumerable.Range(0, groups.Count)
                .Where(i => groups[i].Shape.CanRun(demand.Owner, demand.Spec))];
            if (able.Length == 0 || campaign.Activities[ready.Index].RemainingBackoffMicros(brokerMicros) > 0
                || _authorizer.GetRefusalReason(campaign, ready.Index, self, brokerMicros) is not null)
            {
                continue;
            }

            scan.TakePlaces(campaign, ready.Index);
            bool sparesGpus = able.Any(i => groups[i].Shape.Resources.Gpus == 0);
            bool isPlaced = !connected.IsHopeless(demand) && connected.TryPlace(demand);
            foreach (int i in able.Where(i => !sparesGpus || groups[i].Shape.Resources.Gpus == 0))
            {
                isPlaced = isPlaced || TryPack(demand.NeedsOn(groups[i].Shape), nodes[i], groups[i]);
            }
        }

        return [.. nodes.Select(group => group.Count)];
    }

    /// <summary>Finds what a group's allocations lack for the ready work.</summary>
    public UnfitWorkers FindUnfit(AgentId self, WorkerShape group, Instant now)
    {
        HashSet<string>? unable = null;
        foreach (ReadyActivity ready in _state.Ledger.Ready.ScanAll().Activities.Take(MaxUrgent)
            .Where(one => unable is null || _workers.HasSuspects(one.Campaign)))
        {
            CampaignRecord campaign = _state.Ledger.Find(ready.Campaign)!;
            WorkerDemand demand = _workers.DemandOf(campaign, ready.Index);
            if (group.CanRun(demand.Owner, demand.Spec)
                && _authorizer.GetRefusalReason(campaign, ready.Index, self, _state.Clock.EstimateMicros(now)) is null)
            {
                unable ??= [.. _workers.Available(now).Where(node => node.Free == node.Shape.Resources
                    && !node.CouldRun(demand with { FailedOn = null, Avoided = null }, now)).Select(node => node.Name)];
                if (demand.Avoided is { Count: > 0 } hosts)
                {
                    return new([.. hosts], unable);
                }
            }
        }

        return new([], unable ?? []);
    }

    /// <summary>Names the hosts of this agent's workers that a ready activity avoids.</summary>
    internal IEnumerable<StatusNote> ExplainAvoided(CampaignRecord campaign, int index) =>
        _workers.DemandOf(campaign, index).Avoided?.Where(host => host.Length > 0).Order(StringComparer.Ordinal)
            .Take(MaxNamed).ToArray() is [_, ..] hosts
            ? [StatusNote.Of($"its step has failed on {string.Join(", ", hosts)}, so it waits for another node")] : [];

    /// <summary>How long an agent is avoided for its failures, which no lost worker may prolong.</summary>
    internal long BackoffMicros(AgentId agent, CampaignId campaign) =>
        _state.Backoff.RemainingMicros(agent, campaign, _state.BrokerMicros);

    /// <summary>Says which of a member's workers a ready activity waits for; null if none could run it.</summary>
    internal static StatusNote? Explain(Member member, CampaignOwner owner, ActivitySpec activity)
    {
        WorkerShape[] able = [.. member.Capabilities.Workers?.Shapes.Where(one => one.CanRun(owner, activity)) ?? []];
        if (able.Length == 0)
        {
            return null;
        }

        WorkerOffer offer = member.Capabilities.Workers!;
        if (able.All(one => offer.ProblemOf(one) is not null) && offer.ProblemOf(able[0]) is { } problem)
        {
            return StatusNote.Of($"at {member.Agent}, {problem.Text}", problem.Facts.Wait!.Kind, member.Agent.Text);
        }

        return StatusNote.Of(
            $"it waits for a worker of {member.Agent} with {Capabilities.Describe(activity.Resources)} free on one "
            + (WorkerShape.NeedsSharing(activity) ? "node that shares its files " : "node ")
            + (WorkerShape.DeclaredMicros(activity) is > 0 and long micros
                ? $"with {Math.Ceiling(micros / 60e6)} min of wall time left " : "")
            + (offer.Shapes.Any(one => one.Owner.Length > 0) ? "for its owner " : "")
            + $"(group {string.Join(" or ", able.Select(one => Printable.Of(one.Group, 40)).Distinct())}); "
            + (offer.Total.MilliCores == 0 ? "none is connected, and " : "")
            + (able.Any(one => one.LifetimeMicros > 0)
                ? "'swarm worker list' shows the pending allocations" : "'swarm worker start' adds one"),
            WaitKind.Worker,
            member.Agent.Text);
    }

    private static bool TryPack(Resources needs, List<Resources> free, (WorkerShape Shape, int MaxNodes) group)
    {
        int place = free.FindIndex(Math.Max(0, free.Count - MaxOpenNodes), needs.FitsIn);
        if (place < 0 && free.Count < group.MaxNodes)
        {
            place = free.Count;
            free.Add(group.Shape.Resources);
        }

        if (place >= 0)
        {
            free[place] = free[place].Minus(needs);
        }

        return place >= 0;
    }
}
