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

        // A pending allocation may bring another node, and a new one a node on which the step has succeeded.
        bool suitsAgent = demand.SuitsAgent && !suspects.Contains(Own);
        bool IsHealthy(WorkerNode one) => !suspects.Contains(one.Host) && one.Shape.CanRun(demand.Owner, demand.Spec);
        return suitsAgent || nodes.Any(IsHealthy)
            || (suspects.Count == 1 && Now.Since(steps.SuspectedAt) < SecondOpinionMicros && offer!.Shapes.Any(
                shape => offer.Pending.Contains(shape.Group) && shape.CanRun(demand.Owner, demand.Spec)))
            || (steps.Proven.GetValueOrDefault(campaign.KindOf(index)) is ({ } proven, < MaxReturns)
                && IsHealthy(proven)
                && offer!.Shapes.Any(shape => shape.Group == proven.Shape.Group && offer.ProblemOf(shape) is null))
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
            foreach (WorkKind step in steps.Suspects.Where(one => one.Value.Contains(node.Host)).Select(one => one.Key)
                .Where(steps.Proven.ContainsKey))
            {
                steps.Proven[step] = (steps.Proven[step].Node, steps.Proven[step].Returns + 1);
            }
        }
    }

    /// <summary>Adds the outcome of a run on a worker or, for null, on the agent's own cores.</summary>
    /// <returns>Whether it is a failure that may be repeated elsewhere without a retry.</returns>
    internal bool Add(WorkerNode? node, CampaignRecord campaign, int index, ActivityOutcome outcome)
    {
        if (!_campaigns.TryGetValue(campaign.Graph.Id, out Steps? steps))
        {
            _campaigns.RemoveWhere((id, _) => ledger.Find(id) is null);
            _campaigns[campaign.Graph.Id] = steps = new Steps();
        }

        (WorkKind step, string host, bool mayMove) = (campaign.KindOf(index), node?.Host ?? Own, false);
        if (outcome is ActivityOutcome.Failed failed)
        {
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
                steps.Proven[step] = (node, 0);
            }
        }

        return mayMove;
    }

    private sealed class Steps
    {
        internal StepFailures Failures { get; } = new();

        internal Dictionary<WorkKind, HashSet<string>> Suspects { get; } = [];

        internal Instant SuspectedAt { get; set; }

        /// <summary>The allocated node of each step's last success, and how often a bad one came since.</summary>
        internal Dictionary<WorkKind, (WorkerNode Node, int Returns)> Proven { get; } = [];
    }
}
