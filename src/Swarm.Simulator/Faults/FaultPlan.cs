using Swarm.Core.Primitives;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Faults;

/// <summary>The faults of a run, each with its time. Any subset is a valid plan.</summary>
/// <param name="Faults">The faults.</param>
/// <param name="EndMicros">When the last one ends; all campaigns must finish after that.</param>
public sealed record FaultPlan(IReadOnlyList<Fault> Faults, long EndMicros)
{
    private const long ShortestMicros = 12_000_000;

    /// <summary>No faults at all.</summary>
    public static FaultPlan None { get; } = new([], 0);

    /// <summary>The kinds of faults in it.</summary>
    public IReadOnlySet<string> Kinds => Faults.Select(fault => fault.Kind).ToHashSet();

    /// <summary>A copy with only the faults at the given indexes.</summary>
    public FaultPlan Keeping(IReadOnlyCollection<int> indexes) =>
        this with { Faults = [.. Faults.Where((_, index) => indexes.Contains(index))] };

    /// <summary>Draws a plan for a swarm.</summary>
    internal static FaultPlan Draw(Rng rng, SimMap map, int minKinds)
    {
        long end = ShortestMicros + rng.Below(12_000_000);
        FaultGenerator generator = new(rng, map, end);
        List<Func<Fault>> factories = [.. generator.Factories];
        int kinds = minKinds + (int)rng.Below(6);
        List<Fault> faults = [];
        for (int i = 0; i < kinds && factories.Count > 0; i++)
        {
            int chosen = (int)rng.Below(factories.Count);
            int times = 1 + (int)rng.Below(3);
            for (int j = 0; j < times; j++)
            {
                faults.Add(factories[chosen]());
            }

            factories.RemoveAt(chosen);
        }

        return new FaultPlan([.. faults.Where(fault => generator.IsTolerable(fault))], end);
    }
}
