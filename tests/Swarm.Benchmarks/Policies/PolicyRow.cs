using Swarm.Core.Policies;
using Swarm.Simulation.Scheduling;

namespace Swarm.Benchmarks.Policies;

/// <summary>The results of all policies for one kind of workflow on one fleet.</summary>
internal sealed class PolicyRow(string name)
{
    private readonly List<FleetResult> _ours = [];
    private readonly List<FleetResult> _known = [];
    private readonly SortedDictionary<PolicyKind, List<FleetResult>> _rivals = [];

    internal string Name => name;

    /// <summary>Swarm's makespan with unmeasured links, in seconds.</summary>
    internal double OursSeconds => Makespan(_ours);

    /// <summary>Swarm's makespan with measured links, in seconds.</summary>
    internal double KnownSeconds => Makespan(_known);

    /// <summary>The baseline policies.</summary>
    internal IEnumerable<PolicyKind> Rivals => _rivals.Keys;

    /// <summary>The best central policy.</summary>
    internal PolicyKind BestCentral => StudyCase.Central.MinBy(SecondsOf);

    /// <summary>The fractional reduction in waiting time against a baseline.</summary>
    internal double LatencyGain(PolicyKind rival) =>
        1 - _ours.Sum(one => one.MeanLatencySeconds) / _rivals[rival].Sum(one => one.MeanLatencySeconds);

    /// <summary>The median makespan of a baseline, in seconds.</summary>
    internal double SecondsOf(PolicyKind rival) => Makespan(_rivals[rival]);

    /// <summary>The fractional reduction in idle core time against a baseline.</summary>
    internal double IdleGain(PolicyKind rival, Fleet fleet) =>
        1 - _ours.Sum(one => one.IdleSeconds(fleet)) / _rivals[rival].Sum(one => one.IdleSeconds(fleet));

    /// <summary>The fleet it was measured on.</summary>
    internal Fleet Fleet { get; private set; } = null!;

    /// <summary>Runs one seed by all policies.</summary>
    internal async Task MeasureAsync(StudyCase one, ulong seed)
    {
        Fleet = one.Fleet;
        FleetWork work = await one.WorkAsync(seed);
        _ours.Add(one.BySwarm(work, knowsLinks: false, seed));
        _known.Add(one.BySwarm(work, knowsLinks: true, seed));
        foreach (PolicyKind rival in Enum.GetValues<PolicyKind>())
        {
            if (!_rivals.TryGetValue(rival, out List<FleetResult>? results))
            {
                _rivals[rival] = results = [];
            }

            results.Add(one.ByRival(work, rival, seed));
        }
    }

    private static double Makespan(List<FleetResult> results) =>
        Figures.Median([.. results.Select(one => one.MakespanSeconds)]);
}
