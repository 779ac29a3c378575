using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Workers;

/// <summary>The hosts that the steps of each campaign avoid. The agent's own cores count as one more host.</summary>
/// <param name="nodes">The connected workers.</param>
internal sealed class BadHosts(CampaignLedger ledger, IEnumerable<WorkerNode> nodes)
{
    internal const string Own = "";

    // A batch system may hand out the same node every time.
    private const int MaxReturns = 3;

    // A mistake in a script must not wait for hours in the queue.
    private const long SecondOpinionMicros = 180_000_000;

    private readonly Dictionary<CampaignId, Steps> _campaigns = [];

    /// <summary>The time of the core's last step.</summary>
    internal Instant Now { get; set; }

    /// <summary>Adds the hosts to avoid, unless the activity could then run nowhere.</summary>
    internal WorkerDemand Restrict(WorkerDemand demand, CampaignRecord campaign, int index, WorkerOffer? offer)
    {
        if (_campaigns.GetValueOrDefault(campaign.Graph.Id) is not { Suspects.Count: > 0 } steps
            || !steps.Suspects.TryGetValue(campaign.KindOf(index), out HashSet<string>? suspects))
        {
            return demand;
        }

        // A pending allocation may bring another node, and a new one a node on which the step has worked.
        bool suitsAgent = demand.SuitsAgent && !suspects.Contains(Own);
        bool IsHealthy(WorkerNode one) => !suspects.Contains(one.Host) && one.Shape.CanRun(demand.Owner, demand.Spec);
        return suitsAgent || nodes.Any(IsHealthy)
            || (suspects.Count == 1 && Now.Since(steps.SuspectedAt) < SecondOpinionMicros && offer!.Shapes.Any(
                shape => offer.Pending.Contains(shape.Group) && shape.CanRun(demand.Owner, demand.Spec)))
            || (steps.Good.GetValueOrDefault(campaign.KindOf(index)) is { Returns: < MaxReturns } good
                && good.Hosts.Any(one => !suspects.Contains(one.Key) && offer!.Shapes.Any(shape =>
                    shape.Group == one.Value.Group && shape.CanRun(demand.Owner, demand.Spec)
                    && offer.ProblemOf(shape) is null)))
            ? demand with { Avoided = suspects, SuitsAgent = suitsAgent } : demand;
    }

    internal bool HasSuspects(CampaignId campaign) =>
        _campaigns.Count > 0 && _campaigns.GetValueOrDefault(campaign)?.Suspects.Count > 0;

    /// <summary>Whether a step keeps failing on this host and no other.</summary>
    internal bool IsOnlySuspect(WorkerNode node, CampaignRecord campaign, int index) => _campaigns[campaign.Graph.Id]
        .Suspects.GetValueOrDefault(campaign.KindOf(index))?.SetEquals([node.Host]) == true;

    internal void OnJoined(WorkerNode node)
    {
        foreach (Steps steps in _campaigns.Values)
        {
            foreach (WorkKind step in steps.Suspects.Where(one => one.Value.Contains(node.Host)).Select(one => one.Key))
            {
                steps.GoodFor(step).Returns++;
            }
        }
    }

    /// <summary>An allocated node counts as good from a run's start, because a success may be days away.</summary>
    internal void OnStarted(WorkerNode node, CampaignRecord campaign, int index) => _ = node.Shape.LifetimeMicros > 0
        && StepsOf(campaign).GoodFor(campaign.KindOf(index)).Hosts.TryAdd(node.Host, (node.Shape.Group, false));

    /// <summary>Adds the outcome of a run on a worker or, for null, on the agent's own cores.</summary>
    /// <returns>Whether it is a failure that may be repeated elsewhere without a retry.</returns>
    internal bool Add(WorkerNode? node, CampaignRecord campaign, int index, ActivityOutcome outcome)
    {
        Steps steps = StepsOf(campaign);
        (WorkKind step, string host, bool mayMove) = (campaign.KindOf(index), node?.Host ?? Own, false);
        GoodHosts good = steps.GoodFor(step);
        if (outcome is ActivityOutcome.Failed failed)
        {
            _ = good.Hosts.GetValueOrDefault(host).HasSucceeded || good.Hosts.Remove(host);
            mayMove = steps.Failures.MayMove(step, host, failed);
            steps.Failures.Add(step, host, index, failed);
            if (steps.Failures.IsSuspect(step, host)
                && (steps.Suspects.GetValueOrDefault(step) ?? (steps.Suspects[step] = [])).Add(host))
            {
                steps.SuspectedAt = Now;
            }
        }
        else if (outcome is ActivityOutcome.Succeeded { Figures.IsReused: false })
        {
            steps.Failures.AddSuccess(step, host);
            steps.Suspects.GetValueOrDefault(step)?.Remove(host);
            if (node is { Shape.LifetimeMicros: > 0 })
            {
                (good.Hosts[host], good.Returns) = ((node.Shape.Group, true), 0);
            }
        }

        return mayMove;
    }

    private Steps StepsOf(CampaignRecord campaign)
    {
        if (!_campaigns.TryGetValue(campaign.Graph.Id, out Steps? steps))
        {
            _campaigns.RemoveWhere((id, _) => ledger.Find(id) is null);
            _campaigns[campaign.Graph.Id] = steps = new Steps();
        }

        return steps;
    }

    private sealed class Steps
    {
        internal StepFailures Failures { get; } = new();

        internal Dictionary<WorkKind, HashSet<string>> Suspects { get; } = [];

        internal Instant SuspectedAt { get; set; }

        internal Dictionary<WorkKind, GoodHosts> Good { get; } = [];

        internal GoodHosts GoodFor(WorkKind step) => Good.GetValueOrDefault(step) ?? (Good[step] = new GoodHosts());
    }

    /// <summary>The allocated nodes on which a step has succeeded, or has run without failing.</summary>
    private sealed class GoodHosts
    {
        internal Dictionary<string, (string Group, bool HasSucceeded)> Hosts { get; } = [];

        /// <summary>How often a bad one has come since the last success.</summary>
        internal int Returns { get; set; }
    }
}
