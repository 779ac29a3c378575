using Swarm.Core.Messages;

namespace Swarm.Simulation.World;

/// <summary>Sends ticks to a process: rarely when it is idle, and more often during consensus.</summary>
internal sealed class SimTicks(long busyMicros)
{
    private const long RestMicros = 100_000;

    private int _chain;
    private bool _isBusy;
    private long _tickedAt;

    /// <summary>Starts ticking.</summary>
    internal void Start(SimProcess process, SimClock clock)
    {
        _tickedAt = clock.Now;
        Later(process, clock, _chain);
    }

    /// <summary>Adapts the interval to whether the core is deciding.</summary>
    internal void Pace(SimProcess process, SimClock clock)
    {
        if (process.Core.IsDeciding != _isBusy)
        {
            _isBusy = !_isBusy;
            _chain++;
            Later(process, clock, _chain);
        }
    }

    // Like the agent loop: the gap never exceeds the idle interval, however often the pace changes.
    private void Later(SimProcess process, SimClock clock, int chain) =>
        clock.After(Math.Clamp(_tickedAt + RestMicros - clock.Now, 0, _isBusy ? busyMicros : RestMicros), () =>
        {
            if (process.IsUp && chain == _chain)
            {
                _tickedAt = clock.Now;
                process.Post(AgentInput.Tick.Instance);
                Later(process, clock, chain);
            }
        });
}
