using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Faults;

/// <summary>A temporary fault. Each fault adds its effect and later subtracts it, so faults compose.</summary>
/// <param name="AtMicros">When it begins.</param>
/// <param name="ForMicros">How long it lasts.</param>
public abstract record Fault(long AtMicros, long ForMicros)
{
    /// <summary>What kind of fault it is.</summary>
    public string Kind => GetType().Name;

    /// <summary>When it ends.</summary>
    public long EndMicros => AtMicros + ForMicros;

    /// <summary>Schedules its beginning and end.</summary>
    internal void Plan(SimWorld world)
    {
        world.Clock.After(AtMicros - world.Clock.Now, () =>
        {
            world.Watch.Tell($"begins: {this}");
            foreach (SimTrouble trouble in TroublesIn(world))
            {
                trouble.Begin(world.Clock.Now);
            }

            Begin(world);
        });
        world.Clock.After(EndMicros - world.Clock.Now, () =>
        {
            world.Watch.Tell($"ends: {Kind}");
            End(world);
            foreach (SimTrouble trouble in TroublesIn(world))
            {
                trouble.End(world.Clock.Now);
            }
        });
    }

    /// <summary>The agents that may legitimately be treated as lost because of it.</summary>
    internal virtual IEnumerable<SimAgent> Troubled(SimWorld world) => [];

    /// <summary>Whether it may prevent appends or their acknowledgement.</summary>
    internal virtual bool IsOfPool => false;

    /// <summary>The agents that it kills permanently.</summary>
    internal virtual IEnumerable<SimAgent> Killed(SimWorld world) => [];

    /// <summary>Applies the fault.</summary>
    internal abstract void Begin(SimWorld world);

    /// <summary>Undoes the fault.</summary>
    internal abstract void End(SimWorld world);

    private IEnumerable<SimTrouble> TroublesIn(SimWorld world) =>
        Troubled(world).Select(agent => agent.Trouble).Concat(IsOfPool ? [world.Pool.Trouble] : []);
}
