using Swarm.Agent.Workers.Transport;

namespace Swarm.Agent.Workers.Node;

/// <summary>When a worker has to leave.</summary>
/// <param name="askRemaining">Asks the batch system for the rest of the job's time; null if it does not tell.</param>
internal sealed class WallTime(Func<Task<TimeSpan?>> askRemaining, RunningClock time)
{
    private static readonly TimeSpan s_tick = TimeSpan.FromSeconds(2);

    // A later end counts as none.
    private static readonly TimeSpan s_maxLifetime = TimeSpan.FromDays(49);

    private readonly long _began = time.GetTimestamp();
    private TimeSpan _lifetime = s_maxLifetime;
    private long _confirmedMicros;

    /// <summary>The time that is left for new work; 0 if there is no end.</summary>
    internal long RemainingMicros =>
        _lifetime == s_maxLifetime ? 0 : Math.Max(1, (long)(_lifetime - Age).TotalMicroseconds);

    private TimeSpan Age => time.GetElapsedTime(_began);

    /// <summary>Moves the end forward, and keeps some time for leaving.</summary>
    internal void EndWithin(TimeSpan? remaining)
    {
        TimeSpan age = Age;
        if (remaining is { } left && left - new[] { left / 5, LinkCodec.LeavingTime }.Min() is var usable
            && usable < _lifetime - age)
        {
            _lifetime = age + usable;
        }
    }

    /// <returns>The time until the next tick is due; zero or less when the worker has to leave.</returns>
    internal async Task<TimeSpan> TickAsync()
    {
        if (_lifetime == s_maxLifetime)
        {
            return s_tick;
        }

        // A batch system does not give back the time of every stop. It is asked only once the answer matters.
        if (time.SuspendedMicros is var suspended && suspended - _confirmedMicros >= RemainingMicros)
        {
            _confirmedMicros = suspended;
            if (await askRemaining() is { } left)
            {
                _lifetime = new[] { _lifetime, Age + left - LinkCodec.LeavingTime }.Min();
            }
        }

        return new[] { s_tick, _lifetime - Age }.Min();
    }
}
