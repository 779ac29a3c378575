using Swarm.Core.Primitives;

namespace Swarm.Core.Local.Workers;

/// <summary>
/// Places activities on a copy of the free resources of an agent and its workers, most urgent first. A bid lists only
/// what fits together, because the proposer knows only the sum of the nodes.
/// </summary>
internal sealed class TrialPlacement(Resources freeAtAgent, IEnumerable<WorkerNode> workers, Instant now)
{
    private readonly List<(WorkerNode Node, Resources Free)> _open = [.. workers.Select(node => (node, node.Free))];
    private readonly HashSet<WorkerNode> _reserved = [];
    private readonly HashSet<(object?, (string, string?), (Resources, int), long, long, (bool, bool, bool, bool))>
        _hopeless = [];
    private Resources _agent = freeAtAgent;
    private bool _isAgentReserved;

    /// <summary>Whether no core is left.</summary>
    internal bool IsFull => _open.Count == 0 && _agent.MilliCores <= 0;

    internal bool HasReserved(WorkerNode node) => _reserved.Contains(node);

    /// <summary>Whether an activity like this one has found neither a place nor a reservation.</summary>
    internal bool IsHopeless(WorkerDemand demand) =>
        (_open.Count == 0 && !demand.SuitsAgent) || _hopeless.Contains(demand.Key);

    /// <summary>Leaves a part of a worker out of the trial.</summary>
    internal void Withhold(string worker, Resources part)
    {
        if (_open.FindIndex(one => one.Node.Name == worker) is >= 0 and int place)
        {
            Take(place, part);
        }
    }

    /// <summary>Places an activity. One that has to wait reserves a node, or smaller ones would starve it.</summary>
    internal bool TryPlace(WorkerDemand demand)
    {
        if (demand.SuitsAgent && Fits(demand.Needs, _agent))
        {
            _agent = _agent.Minus(demand.Needs);
            return true;
        }

        int emptiest = -1;
        for (int i = 0; i < _open.Count; i++)
        {
            (WorkerNode node, Resources free) = _open[i];
            if (!node.CouldRun(demand, now))
            {
                continue;
            }

            if (Fits(demand.NeedsOn(node.Shape), free))
            {
                Take(i, demand.NeedsOn(node.Shape));
                return true;
            }

            bool isEmptier = emptiest < 0 || free.MilliCores > _open[emptiest].Free.MilliCores;
            emptiest = isEmptier && !_reserved.Contains(node) ? i : emptiest;
        }

        Reserve(emptiest, demand);
        return false;
    }

    // A reservation can leave less than no memory, which does not concern an activity that asks for none.
    private static bool Fits(Resources needs, Resources free) => ResourceSum.Of(free).Covers(needs);

    private void Reserve(int place, WorkerDemand demand)
    {
        if (place >= 0)
        {
            _reserved.Add(_open[place].Node);
            Take(place, demand.NeedsOn(_open[place].Node.Shape));
        }
        else if (demand.SuitsAgent && !_isAgentReserved)
        {
            (_agent, _isAgentReserved) = (_agent.Minus(demand.Needs), true);
        }
        else
        {
            _hopeless.Add(demand.Key);
        }
    }

    private void Take(int place, Resources needs)
    {
        (WorkerNode node, Resources free) = _open[place];
        _open[place] = (node, free.Minus(needs));
        if (_open[place].Free.MilliCores <= 0)
        {
            _open.RemoveAt(place);
        }
    }
}
