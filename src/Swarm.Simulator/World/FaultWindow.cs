namespace Swarm.Simulation.World;

/// <summary>Counts the active faults of a component and records when they last changed.</summary>
internal sealed class FaultWindow
{
    private int _count;
    private long _lastAt = long.MinValue / 2;

    /// <summary>One more fault begins.</summary>
    internal void Begin(long now)
    {
        _count++;
        _lastAt = now;
    }

    /// <summary>One of them is over.</summary>
    internal void End(long now)
    {
        _count--;
        _lastAt = now;
    }

    /// <summary>Whether a fault is active or ended within the given time.</summary>
    internal bool IsRecent(long now, long withinMicros) => _count > 0 || now - _lastAt < withinMicros;
}
