using Swarm.Agent.Workers.Transport;

namespace Swarm.Agent.Workers.Node;

/// <summary>
/// When a worker has to leave. Its running attempts get back the time that it was suspended, as far as the batch system
/// has moved the job's end.
/// </summary>
/// <param name="askRemaining">Asks the batch system for the rest of the job's time; null if it does not tell.</param>
internal sealed class WallTime(Func<Task<TimeSpan?>> askRemaining, TimeProvider time)
{
    private static readonly TimeSpan s_tick = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_minSuspension = TimeSpan.FromSeconds(15);

    // A later end counts as none.
    private static readonly TimeSpan s_maxLifetime = TimeSpan.FromDays(49);

    private readonly long _began = time.GetTimestamp();
    private TimeSpan _lifetime = s_maxLifetime;
    private TimeSpan? _tickedAt;
    private TimeSpan _suspended;
    private TimeSpan _extension;

    /// <summary>The time that is left for new work; 0 if there is no end.</summary>
    internal long RemainingMicros =>
        _lifetime == s_maxLifetime ? 0 : Math.Max(1, (long)(_lifetime - Age).TotalMicroseconds);

    /// <summary>Why it leaves.</summary>
    internal string Reason => _suspended > TimeSpan.Zero ? WorkerNames.TimeIsUpAfterSuspension : WorkerNames.TimeIsUp;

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
    internal async Task<TimeSpan> TickAsync(bool hasRuns)
    {
        _suspended += Age - _tickedAt is { } gap && gap >= s_minSuspension ? gap : TimeSpan.Zero;
        if (_lifetime == s_maxLifetime)
        {
            return s_tick;
        }

        if (hasRuns && Age >= _lifetime + _extension && Age < _lifetime + _suspended
            && await askRemaining() is { } left)
        {
            _extension = new[] { _suspended, Age + left - LinkCodec.LeavingTime - _lifetime }.Min();
        }

        _tickedAt = Age;
        return new[] { s_tick, _lifetime + (hasRuns ? _extension : TimeSpan.Zero) - Age }.Min();
    }
}
