using System.Threading.Channels;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Peers.Routing;

/// <summary>How this agent reaches one member, or the log, and its connections there. Thread-safe.</summary>
internal sealed class Route(string target, TimeProvider time)
{
    // The pause between probes is this fraction of the time without a direct path.
    private const int ProbeDivisor = 8;

    private static readonly TimeSpan s_shortestPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_longestPause = TimeSpan.FromSeconds(30);

    // Each probe of an address that belongs to another server leaves a line in that server's log.
    private static readonly TimeSpan s_misleadingPause = TimeSpan.FromMinutes(10);

    private readonly Lock _gate = new();
    private readonly HashSet<PathStream> _streams = [];
    private volatile PathInUse? _inUse;
    private ChannelWriter<Guid>? _callBacks;
    private PathStream? _last;
    private long _changedAt = time.GetTimestamp();
    private long _kindSince = time.GetTimestamp();
    private TimeSpan _leastPause = s_shortestPause;
    private bool _wasDirect;
    private long _sentBytes;
    private long _receivedBytes;

    internal string Target => target;

    /// <summary>The address that the member advertises; null if this agent keeps no link to it.</summary>
    internal string? Endpoint { get; set; }

    /// <summary>The address at which the member answered as a seed, which behind NAT is another.</summary>
    internal string? Seed { get; set; }

    internal PathInUse? InUse => _inUse;

    /// <summary>Takes tickets for the member to call back with; null unless it has a direct link here.</summary>
    internal ChannelWriter<Guid>? CallBacks => Volatile.Read(ref _callBacks);

    internal WayFailures Failures { get; } = new(time);

    internal string DirectFailure { get; set; } = "";

    /// <summary>Raised when another way may have become the best.</summary>
    internal Signal Changed { get; } = new();

    /// <summary>How long the path has been in use, or how long there has been none.</summary>
    internal TimeSpan Age => time.GetElapsedTime(_changedAt);

    /// <summary>Whether another connection has failed on the path in use.</summary>
    internal bool IsDoubted => _inUse is { } path && Failures.FailedAt(path.Way) > _changedAt;

    /// <summary>Whether the member is reached, but one of the two cannot dial the other.</summary>
    internal bool IsIndirect =>
        _inUse is { TakesForwarded: true } path && (path.Way.Kind != PathKind.Direct || CallBacks is null);

    /// <summary>Whether nothing refers to the route any more.</summary>
    internal bool IsUnused
    {
        get
        {
            lock (_gate)
            {
                return Endpoint is null && Seed is null && _callBacks is null && _streams.Count == 0;
            }
        }
    }

    /// <summary>The pause before the next attempt to do without forwarders.</summary>
    internal TimeSpan ProbePause => TimeSpan.FromTicks(Math.Clamp(
        time.GetElapsedTime(_kindSince).Ticks / ProbeDivisor,
        _leastPause.Ticks,
        (!_wasDirect && Failures.Misleads(Way.To(Endpoint ?? "")) ? s_misleadingPause : s_longestPause).Ticks));

    /// <summary>The ways to a member that need no forwarder.</summary>
    internal IEnumerable<Way> NearWays(string? endpoint) => new[] { endpoint ?? Endpoint, Seed }.OfType<string>()
        .Distinct().Select(Way.To).Concat(CallBacks is null ? [] : [Way.Reversed]);

    /// <summary>Records that a way has failed.</summary>
    internal void Blame(Way way, bool misleads = false)
    {
        Failures.Add(way, misleads);
        if (way == _inUse?.Way)
        {
            Changed.Raise();
        }
    }

    internal void AddCallBacks(ChannelWriter<Guid> tickets)
    {
        Volatile.Write(ref _callBacks, tickets);
        Changed.Raise();
    }

    internal void RemoveCallBacks(ChannelWriter<Guid> tickets) =>
        Interlocked.CompareExchange(ref _callBacks, null, tickets);

    /// <summary>
    /// Makes a path the one in use, and closes the connections on other paths, so that their users follow. On the
    /// return from a detour, which still works, calls may finish there.
    /// </summary>
    /// <returns>Whether it differs from the last one, or is the first and not direct.</returns>
    internal bool Use(PathInUse path)
    {
        PathStream[] left;
        bool isNew;
        lock (_gate)
        {
            isNew = _last is null ? path.Way.Kind != PathKind.Direct : !_last.HasPathOf(path.Stream);
            bool hasFailed = isNew && path.Way.Kind >= _last?.Way.Kind;
            left =
            [
                .. _streams.Where(one => !one.HasPathOf(path.Stream)
                    && (hasFailed || (one.Way.IsRelayed && one.Traffic != Traffic.Calls))),
            ];
            OnKind(path.Way.Kind);
            (_inUse, _last, _changedAt) = (path, path.Stream, time.GetTimestamp());
        }

        Failures.OnWorking(path.Way);
        Array.ForEach(left, one => one.Dispose());
        Changed.Raise();
        return isNew;
    }

    /// <summary>Records that a path has ended, and returns whether it was still the one in use.</summary>
    internal bool End(PathInUse path)
    {
        lock (_gate)
        {
            if (_inUse != path)
            {
                return false;
            }

            (_inUse, _changedAt) = (null, time.GetTimestamp());
            return true;
        }
    }

    internal void Add(PathStream stream)
    {
        lock (_gate)
        {
            _streams.Add(stream);
        }
    }

    internal void Remove(PathStream stream)
    {
        lock (_gate)
        {
            _streams.Remove(stream);
        }
    }

    internal void Count(long sentBytes, long receivedBytes)
    {
        Interlocked.Add(ref _sentBytes, sentBytes);
        Interlocked.Add(ref _receivedBytes, receivedBytes);
    }

    internal PathReport Report()
    {
        PathInUse? path = _inUse;
        return new PathReport(
            target,
            path?.Way.Kind,
            path?.Stream.Via ?? [],
            path?.Health.RoundTrip ?? default,
            Age,
            _wasDirect,
            path?.Way.Kind == PathKind.Direct ? "" : DirectFailure,
            Interlocked.Read(ref _sentBytes),
            Interlocked.Read(ref _receivedBytes));
    }

    // A path that keeps failing soon after the return to it is probed less and less often.
    private void OnKind(PathKind kind)
    {
        if (kind > _last?.Way.Kind)
        {
            _leastPause = time.GetElapsedTime(_kindSince) > s_longestPause ? s_shortestPause
                : TimeSpan.FromTicks(Math.Min(2 * _leastPause.Ticks, s_longestPause.Ticks));
        }

        _kindSince = kind == _last?.Way.Kind ? _kindSince : time.GetTimestamp();
        if (kind == PathKind.Direct)
        {
            (_wasDirect, DirectFailure) = (true, "");
        }
    }
}
