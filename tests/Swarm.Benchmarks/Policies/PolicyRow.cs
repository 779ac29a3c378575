using Swarm.Core.Policies;
using Swarm.Simulation.Scheduling;

namespace Swarm.Benchmarks.Policies;

/// <summary>The results of all policies for one kind of workflow on one fleet.</summary>
internal sealed class PolicyRow(string name)
{
    private readonly List<FleetResult> _ours = [];
    private readonly List<FleetResult> _known = [];
    private readonly SortedDictionary<PolicyKind, List<FleetResult>> _baselines = [];

    internal string Name => name;

    /// <summary>Swarm's makespan with unmeasured links, in seconds.</summary>
    internal double OursSeconds => Makespan(_ours);

    /// <summary>Swarm's makespan with measured links, in seconds.</summary>
    internal double KnownSeconds => Makespan(_known);

    /// <summary>The baseline policies.</summary>
    internal IEnumerable<PolicyKind> Baselines => _baselines.Keys;

    /// <summary>The best central policy.</summary>
    internal PolicyKind BestCentral => StudyCase.Central.MinBy(SecondsOf);

    /// <summary>The fractional reduction in waiting time against a baseline.</summary>
    internal double LatencyGain(PolicyKind baseline) =>
        1 - _ours.Sum(one => one.MeanLatencySeconds) / _baselines[baseline].Sum(one => one.MeanLatencySeconds);

    /// <summary>The median makespan of a baseline, in seconds.</summary>
    internal double SecondsOf(PolicyKind baseline) => Makespan(_baselines[baseline]);

    /// <summary>The fractional reduction in idle core time against a baseline.</summary>
    internal double IdleGain(PolicyKind baseline, Fleet fleet) =>
        1 - _ours.Sum(one => one.IdleSeconds(fleet)) / _baselines[baseline].Sum(one => one.IdleSeconds(fleet));

    /// <summary>The fleet it was measured on.</summary>
    internal Fleet Fleet { get; private set; } = null!;

    /// <summary>Runs one seed by all policies.</summary>
    internal async Task MeasureAsync(StudyCase one, ulong seed)
    {
        Fleet = one.Fleet;
        FleetWork work = await one.WorkAsync(seed);
        _ours.Add(one.BySwarm(work, knowsLinks: false, seed));
        _known.Add(one.BySwarm(work, knowsLinks: true, seed));

        // The later policies need a whole agent; ./bench.sh objectives measures them.
        foreach (PolicyKind baseline in Enum.GetValues<PolicyKind>().Where(kind => kind < PolicyKind.Weighted))
        {
            if (!_baselines.TryGetValue(baseline, out List<FleetResult>? results))
            {
                _baselines[baseline] = results = [];
            }

            results.Add(one.ByBaseline(work, baseline, seed));
        }
    }

    private static double Makespan(List<FleetResult> results) =>
        BenchmarkReport.Median([.. results.Select(one => one.MakespanSeconds)]);
}
