using Swarm.Dashboard.Pages;

namespace Swarm.Dashboard.Server;

/// <summary>
/// Values of campaigns that can be slow to read. A page waits for them only briefly; a read that takes longer goes on,
/// and a later update shows its result. Thread-safe.
/// </summary>
/// <param name="read">Reads the value of the campaign with an id.</param>
internal sealed class BackgroundCache<T>(
    int capacity, Func<string, CancellationToken, Task<T>> read, TimeProvider time, CancellationToken stopping)
{
    // A value that keeps changing is being read for at most a tenth of the time.
    private const int PauseFactor = 9;

    private readonly TimeSpan _patience = TimeSpan.FromSeconds(1);
    private readonly TimeSpan _timeout = TimeSpan.FromMinutes(1);
    private readonly TimeSpan _pauseAfterError = TimeSpan.FromSeconds(10);
    private readonly Lock _gate = new();
    private readonly OrderedDictionary<string, Entry> _entries = [];
    private readonly List<Task> _running = [];

    /// <summary>Waits for the reads in progress, which end once the server is stopping.</summary>
    internal async Task JoinAsync()
    {
        Task all;
        lock (_gate)
        {
            all = Task.WhenAll(_running);
        }

        await all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>The latest known value of one campaign; null while it is read for the first time.</summary>
    internal async Task<Fetched<T>?> GetAsync(string id, long version, CancellationToken cancellationToken) =>
        (await GetAsync([(id, version)], cancellationToken)).GetValueOrDefault(id);

    /// <summary>Reads missing and outdated values one at a time, and returns those that are known by id.</summary>
    internal async Task<IReadOnlyDictionary<string, Fetched<T>>> GetAsync(
        IEnumerable<(string Id, long Version)> campaigns, CancellationToken cancellationToken)
    {
        Dictionary<string, Fetched<T>> known = [];
        DateTimeOffset began = time.GetUtcNow();
        bool mayRead = true;
        foreach ((string id, long version) in campaigns)
        {
            if (Find(id, version, mayRead) is not { } entry)
            {
                continue;
            }

            TimeSpan left = (entry.Started < began ? entry.Started : began) + _patience - time.GetUtcNow();
            if (mayRead && left > TimeSpan.Zero)
            {
                await entry.Reading.WaitAsync(left, time, cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                cancellationToken.ThrowIfCancellationRequested();
            }

            mayRead &= entry.Reading.IsCompleted && time.GetUtcNow() - began < _patience;
            if (entry.Reading.IsFaulted)
            {
                await entry.Reading;
            }

            if ((entry.Outcome?.Result ?? entry.Earlier) is { } value)
            {
                known[id] = value;
            }
        }

        return known;
    }

    private Entry? Find(string id, long version, bool mayRead)
    {
        lock (_gate)
        {
            _entries.Remove(id, out Entry? entry);
            Outcome? last = entry is { Reading.IsCompletedSuccessfully: true } ? entry.Outcome : null;
            bool isDue = entry is null || entry.Reading.IsFaulted || (last is not null
                && (entry.Version != version || last.Result.Error is not null) && time.GetUtcNow() >= last.KeepUntil);
            if (mayRead && isDue)
            {
                Entry next = new(version, time.GetUtcNow(), last?.Result);
                next.Reading = Task.Run(
                    async () => next.Outcome = await ReadAsync(id, next.Started), CancellationToken.None);
                entry = next;
                _running.RemoveAll(task => task.IsCompleted);
                _running.Add(next.Reading);
            }

            if (entry is not null)
            {
                _entries.Add(id, entry);
            }

            if (_entries.Count > capacity)
            {
                _entries.RemoveAt(0);
            }

            return entry;
        }
    }

    private async Task<Outcome> ReadAsync(string id, DateTimeOffset started)
    {
        Fetched<T> result = await Fetched.OfAsync(token => read(id, token), _timeout, time, stopping);
        DateTimeOffset now = time.GetUtcNow();
        return new Outcome(result, now + (result.Error is null ? PauseFactor * (now - started) : _pauseAfterError));
    }

    /// <summary>The latest read of a campaign, and the value to show until it ends.</summary>
    private sealed record Entry(long Version, DateTimeOffset Started, Fetched<T>? Earlier)
    {
        internal Task Reading { get; set; } = Task.CompletedTask;

        internal Outcome? Outcome { get; set; }
    }

    /// <summary>What a read gave, and when the next may start.</summary>
    private sealed record Outcome(Fetched<T> Result, DateTimeOffset KeepUntil);
}
