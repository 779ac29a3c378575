using Swarm.Core.Messages;

namespace Swarm.Simulation.Rooms;

/// <summary>
/// Tells a process that time has passed: seldom at rest, more often while something is being decided.
/// </summary>
internal sealed class SimTicks(long busyMicros)
{
    private const long RestMicros = 100_000;

    private int _chain;
    private bool _isBusy;
    private long _tickedAt;

    /// <summary>Ticks from now on.</summary>
    internal void Start(SimProcess process, SimClock clock)
    {
        _tickedAt = clock.Now;
        Later(process, clock, _chain);
    }

    /// <summary>Ticks as often as fits what the core is doing.</summary>
    internal void Pace(SimProcess process, SimClock clock)
    {
        if (process.Core.IsDeciding != _isBusy)
        {
            _isBusy = !_isBusy;
            _chain++;
            Later(process, clock, _chain);
        }
    }

    // As the loop does: never later after the last one than at rest, however often the pace changes.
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
