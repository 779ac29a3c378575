using Swarm.Core.Messages;

namespace Swarm.Simulation.World;

/// <summary>A run that is staging its inputs.</summary>
/// <param name="order">The run.</param>
/// <param name="missing">The activities whose outputs have not arrived.</param>
internal sealed class SimStaging(RunOrder order, IEnumerable<int> missing)
{
    internal RunOrder Order { get; } = order;

    internal HashSet<int> Missing { get; } = [.. missing];
}
