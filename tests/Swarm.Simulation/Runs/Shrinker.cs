using Swarm.Simulation.Faults;

namespace Swarm.Simulation.Runs;

/// <summary>Minimizes a failing run by removing every fault that the failure does not need.</summary>
internal static class Shrinker
{
    /// <summary>Returns the indexes of the necessary faults, and the failure with only those.</summary>
    internal static (IReadOnlyList<int> Keep, string Wrong)? Shrink(ulong seed, SimOptions options)
    {
        string? failure = Fails(seed, options);
        if (failure is null)
        {
            return null;
        }

        List<int> keep = [.. options.Keep ?? Enumerable.Range(0, new Simulator(seed, options).Plan.Faults.Count)];
        bool shrinks = true;
        while (shrinks)
        {
            shrinks = false;
            foreach (int index in keep.ToArray())
            {
                int[] fewer = [.. keep.Where(other => other != index)];
                if (Fails(seed, options with { Keep = fewer }) is { } still)
                {
                    keep = [.. fewer];
                    failure = still;
                    shrinks = true;
                }
            }
        }

        return (keep, failure);
    }

    /// <summary>The faults that were kept, one on each line.</summary>
    internal static IEnumerable<string> Describe(ulong seed, SimOptions options) =>
        new Simulator(seed, options).Plan.Faults.Select((Fault fault) => fault.ToString());

    private static string? Fails(ulong seed, SimOptions options)
    {
        try
        {
            new Simulator(seed, options with { Trace = null }).Run();
            return null;
        }
        catch (SimulationException failure)
        {
            return failure.Message;
        }
    }
}
