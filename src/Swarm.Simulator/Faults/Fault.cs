using Swarm.Simulation.World;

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
            world.Monitor.Trace($"begins: {this}");
            foreach (FaultWindow window in WindowsIn(world))
            {
                window.Begin(world.Clock.Now);
            }

            Begin(world);
        });
        world.Clock.After(EndMicros - world.Clock.Now, () =>
        {
            world.Monitor.Trace($"ends: {Kind}");
            End(world);
            foreach (FaultWindow window in WindowsIn(world))
            {
                window.End(world.Clock.Now);
            }
        });
    }

    /// <summary>The agents that may legitimately be treated as lost because of it.</summary>
    internal virtual IEnumerable<SimAgent> Affected(SimWorld world) => [];

    /// <summary>Whether it may prevent appends or their acknowledgement.</summary>
    internal virtual bool AffectsBroker => false;

    /// <summary>The agents that it kills permanently.</summary>
    internal virtual IEnumerable<SimAgent> Killed(SimWorld world) => [];

    /// <summary>Applies the fault.</summary>
    internal abstract void Begin(SimWorld world);

    /// <summary>Undoes the fault.</summary>
    internal abstract void End(SimWorld world);

    private IEnumerable<FaultWindow> WindowsIn(SimWorld world) =>
        Affected(world).Select(agent => agent.Faults).Concat(AffectsBroker ? [world.EventLog.Faults] : []);
}
