using Swarm.Core.Primitives;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Faults;

/// <summary>Restarts every agent once with support for the next protocol version.</summary>
public static class RollingUpgrade
{
    private const long RestartMicros = 300_000;

    /// <summary>
    /// Adds the restarts to a plan. In half of the plans one agent is down while the others upgrade, and first comes
    /// back with the old version.
    /// </summary>
    internal static FaultPlan AddTo(FaultPlan plan, Rng rng, int agents)
    {
        int late = agents > 1 && rng.Below(2) == 0 ? 1 + (int)rng.Below(agents - 1) : -1;
        List<Fault> faults = [.. plan.Faults];
        for (int agent = 0; agent < agents; agent++)
        {
            if (agent == late)
            {
                faults.Add(new AgentFaults.Crash(3_000_000, 14_000_000, agent));
            }

            faults.Add(
                new Restart(agent == late ? 19_000_000 : 3_000_000 + rng.Below(8_000_000), RestartMicros, agent));
        }

        return new FaultPlan(faults, Math.Max(plan.EndMicros, 20_000_000));
    }

    /// <summary>An agent stops and comes back supporting one protocol version more.</summary>
    public sealed record Restart(long AtMicros, long ForMicros, int Agent) : Fault(AtMicros, ForMicros)
    {
        internal override void Begin(SimWorld world) => world.TakeDown(world.Agents[Agent]);

        internal override void End(SimWorld world)
        {
            world.Agents[Agent].Protocol++;
            world.BringBack(world.Agents[Agent]);
        }
    }
}
