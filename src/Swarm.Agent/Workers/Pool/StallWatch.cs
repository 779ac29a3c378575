namespace Swarm.Agent.Workers.Pool;

/// <summary>Notices that this process was frozen or suspended, for which its workers must not be blamed.</summary>
/// <param name="minimum">The shortest gap between two ticks that counts.</param>
internal sealed class StallWatch(TimeSpan minimum, TimeProvider time)
{
    private readonly Lock _gate = new();
    private DateTimeOffset? _ticked;
    private DateTimeOffset _lastEnd;

    /// <summary>When the last stall ended, even if no tick has followed it yet; the default for none.</summary>
    internal DateTimeOffset LastEnd
    {
        get
        {
            lock (_gate)
            {
                Tick(isLast: _ticked is null);
                return _lastEnd;
            }
        }
    }

    /// <param name="isLast">Whether the ticks pause now.</param>
    internal void Tick(bool isLast)
    {
        lock (_gate)
        {
            // The monotonic clock stands still while a host is suspended.
            DateTimeOffset now = time.GetUtcNow();
            _lastEnd = now - _ticked > minimum ? now : _lastEnd;
            _ticked = isLast ? null : now;
        }
    }
}
