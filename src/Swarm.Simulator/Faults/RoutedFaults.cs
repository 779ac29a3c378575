using Swarm.Core.Primitives;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Faults;

/// <summary>The faults of the network that agents route around.</summary>
public static class RoutedFaults
{
    /// <summary>Adds about one for each agent to a plan. Together they may disconnect the network.</summary>
    internal static FaultPlan AddTo(FaultPlan plan, Rng rng, int agents)
    {
        List<Fault> faults = [.. plan.Faults];
        for (int i = 1; i < agents; i++)
        {
            long at = rng.Below(plan.EndMicros);
            long length = 1 + rng.Below(plan.EndMicros - at);
            int one = (int)rng.Below(agents);
            faults.Add(rng.Below(3) == 0 ? new Firewall(at, length, one)
                : new BrokenLink(at, length, one, (one + 1 + (int)rng.Below(agents - 1)) % agents));
        }

        return plan with { Faults = faults };
    }

    /// <summary>Neither of two agents can dial the other.</summary>
    public sealed record BrokenLink(long AtMicros, long ForMicros, int One, int Other) : Fault(AtMicros, ForMicros)
    {
        internal override void Begin(SimWorld world) => Apply(world, 1);

        internal override void End(SimWorld world) => Apply(world, -1);

        private void Apply(SimWorld world, int blocks)
        {
            world.Network.Routes.Block(One, Other, blocks);
            world.Network.Routes.Block(Other, One, blocks);
        }
    }

    /// <summary>An agent can only dial out.</summary>
    public sealed record Firewall(long AtMicros, long ForMicros, int Agent) : Fault(AtMicros, ForMicros)
    {
        internal override void Begin(SimWorld world) => Apply(world, 1);

        internal override void End(SimWorld world) => Apply(world, -1);

        private void Apply(SimWorld world, int blocks)
        {
            foreach (SimAgent other in world.Agents.Where(other => other.Index != Agent))
            {
                world.Network.Routes.Block(other.Index, Agent, blocks);
            }
        }
    }
}
