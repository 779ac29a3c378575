using Swarm.Core.Views;
using Swarm.Simulation.Faults;

namespace Swarm.Simulation.World;

/// <summary>A nearly idle swarm at the 17 FABRIC sites, for observing membership and the overlay.</summary>
internal sealed class IdleSwarm
{
    private const long StepMicros = 10_000;
    private const long LongestMicros = 300_000_000;

    private readonly Simulator _simulator;

    internal IdleSwarm(ulong seed, int agents, Action<string>? trace = null) => _simulator = new(seed, new SimOptions
    {
        Scale = new SimScale(agents, agents, 1, 1, 0),
        Bag = new SimBag(1, 0, 1),
        IsAtAllSites = true,
        IsUserSteady = true,
        Plan = FaultPlan.None,
        RingSteps = 10_000,
        Trace = trace,
        TracesMessages = trace is not null,
    });

    internal SimWorld World => _simulator.World;

    /// <summary>The newest process of each live agent.</summary>
    internal IEnumerable<SimProcess> Living =>
        World.Agents.Where(agent => agent.IsUp).Select(agent => agent.Process!);

    /// <summary>The founder's views with their start times. Those shorter than 10 ms may be missing.</summary>
    internal List<(long AtMicros, MemberView View)> Views { get; } = [];

    /// <summary>Advances virtual time.</summary>
    /// <exception cref="SimulationException">An invariant was violated.</exception>
    internal void Rest(long micros)
    {
        for (long end = World.Clock.Now + micros; World.Clock.Now < end;)
        {
            _simulator.Rest(Math.Min(StepMicros, end - World.Clock.Now));
            if (World.Agents[0].Process?.Core.Queries.View is { } view
                && view.Epoch != Views.LastOrDefault().View?.Epoch)
            {
                Views.Add((World.Clock.Now, view));
            }
        }
    }

    /// <summary>Advances virtual time until a condition holds.</summary>
    /// <exception cref="SimulationException">Five minutes passed.</exception>
    internal void Until(string what, Func<bool> condition)
    {
        for (long end = World.Clock.Now + LongestMicros; !condition();)
        {
            Rest(StepMicros);
            if (World.Clock.Now > end)
            {
                throw World.Monitor.Violation(
                    $"timed out after {LongestMicros / 1_000_000} s waiting until the swarm {what}");
            }
        }
    }

    /// <summary>Waits until so many agents are up and use a view of as many members.</summary>
    /// <returns>The epoch of that view.</returns>
    internal long Gather(int members)
    {
        Until($"has {members} members", () => Living.Count(
            process => process.Core.Queries.View.Members.Count == members) == members);
        return Living.First().Core.Queries.View.Epoch;
    }

    /// <summary>Kills agents permanently.</summary>
    internal void TakeDown(IEnumerable<SimAgent> chosen)
    {
        foreach (SimAgent agent in chosen.ToArray())
        {
            World.TakeDown(agent);
        }
    }
}
