namespace Swarm.Agent.Peers.Routing;

/// <summary>Remembers which ways to one target have failed, so that others are tried first. Thread-safe.</summary>
internal sealed class WayFailures(TimeProvider time)
{
    private static readonly TimeSpan s_shortest = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_longest = TimeSpan.FromMinutes(16);

    private readonly Lock _gate = new();
    private readonly Dictionary<Way, Failure> _failures = [];

    /// <summary>Records a failure. A way that was forgiven and fails again is avoided twice as long.</summary>
    /// <param name="way">The way.</param>
    /// <param name="misleads">Whether it gave a connection on which the target did not answer.</param>
    internal void Add(Way way, bool misleads)
    {
        lock (_gate)
        {
            foreach (Way old in _failures.Where(one => time.GetElapsedTime(one.Value.At) > 2 * s_longest)
                .Select(one => one.Key).ToArray())
            {
                _failures.Remove(old);
            }

            Failure? last = _failures.GetValueOrDefault(way);
            TimeSpan length = last is null ? s_shortest
                : IsRecent(last) || last.Length >= s_longest ? last.Length : 2 * last.Length;
            _failures[way] = new Failure(time.GetTimestamp(), length, misleads ? 1 + (last?.Misled ?? 0) : 0);
        }
    }

    /// <summary>Records that a link works. A forwarder may still drop other traffic, so it is not forgiven.</summary>
    internal void OnWorking(Way way)
    {
        lock (_gate)
        {
            if (_failures.Remove(way, out Failure? last) && way.IsRelayed)
            {
                _failures[way] = last with { Misled = 0 };
            }
        }
    }

    /// <summary>The timestamp of a way's failure; null if it is not to be avoided.</summary>
    internal long? FailedAt(Way way) => Find(way) is { } last && IsRecent(last) ? last.At : null;

    /// <summary>Whether a connection on this way proves nothing, as when another host has the address.</summary>
    /// <remarks>A forwarder also closes connections when its own path changes, so once is no proof.</remarks>
    internal bool Misleads(Way way) => Find(way)?.Misled > (way.IsRelayed ? 1 : 0);

    private bool IsRecent(Failure failure) => time.GetElapsedTime(failure.At) < failure.Length;

    private Failure? Find(Way way)
    {
        lock (_gate)
        {
            return _failures.GetValueOrDefault(way);
        }
    }

    private sealed record Failure(long At, TimeSpan Length, int Misled);
}
