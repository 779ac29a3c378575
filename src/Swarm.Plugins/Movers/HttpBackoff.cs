using System.Collections.Concurrent;

namespace Swarm.Plugins.Movers;

/// <summary>Remembers until when servers asked not to be called, across transfers and attempts.</summary>
internal sealed class HttpBackoff(TimeProvider time)
{
    private const int MaxServers = 1024;

    private static readonly TimeSpan s_longest = TimeSpan.FromHours(1);

    private readonly ConcurrentDictionary<string, DateTimeOffset> _until = new(StringComparer.Ordinal);

    /// <summary>How long to wait before the next request to a URL's server.</summary>
    internal TimeSpan Remaining(Uri url) =>
        _until.TryGetValue(url.Authority, out DateTimeOffset until) ? until - time.GetUtcNow() : TimeSpan.Zero;

    /// <summary>Records a wait that a server asked for.</summary>
    internal void Add(Uri url, TimeSpan wait)
    {
        if (_until.Count >= MaxServers)
        {
            _until.Clear();
        }

        _until[url.Authority] =
            time.GetUtcNow() + TimeSpan.FromTicks(Math.Clamp(wait.Ticks, TimeSpan.TicksPerSecond, s_longest.Ticks));
    }
}
