using Swarm.Core.Policies;
using Swarm.Simulation.Scheduling;

namespace Swarm.Benchmarks.Policies;

/// <summary>What all policies made of one kind of workflow on one fleet.</summary>
internal sealed class PolicyRow(string name)
{
    private readonly List<FleetResult> _ours = [];
    private readonly List<FleetResult> _known = [];
    private readonly SortedDictionary<PolicyKind, List<FleetResult>> _rivals = [];

    internal string Name => name;

    /// <summary>Ours when the agents meet for the first time, in seconds.</summary>
    internal double OursSeconds => Makespan(_ours);

    /// <summary>Ours when the agents have measured their links before, in seconds.</summary>
    internal double KnownSeconds => Makespan(_known);

    /// <summary>The policies compared with.</summary>
    internal IEnumerable<PolicyKind> Rivals => _rivals.Keys;

    /// <summary>The best of those that see everything.</summary>
    internal PolicyKind BestCentral => StudyCase.Central.MinBy(SecondsOf);

    /// <summary>How much shorter work waits than under a rival, as a share.</summary>
    internal double LatencyGain(PolicyKind rival) =>
        1 - _ours.Sum(one => one.MeanLatencySeconds) / _rivals[rival].Sum(one => one.MeanLatencySeconds);

    /// <summary>The median makespan of a rival, in seconds.</summary>
    internal double SecondsOf(PolicyKind rival) => Makespan(_rivals[rival]);

    /// <summary>How much less cores are idle than under a rival, as a share.</summary>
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
