using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;

namespace Swarm.Core.Local.Appends;

/// <summary>
/// Tracks in-flight appends, one per purpose. An acknowledgement alone changes nothing: the caller waits for the entry
/// to appear in the log, and appends again if it does not.
/// </summary>
internal sealed class AppendTracker(CoreSettings settings)
{
    private readonly Dictionary<AppendKey, Pending> _pending = [];
    private readonly SortedDictionary<long, AppendKey> _keys = [];
    private long _last;
    private ulong _applied;

    /// <summary>Appends an entry unless an append for the same purpose is in flight.</summary>
    /// <returns>The number of the append, or 0 if one was in flight.</returns>
    internal long TryAppend(AppendKey key, LogEntry entry, Instant now, Outbox outbox)
    {
        if (_pending.TryGetValue(key, out Pending? pending))
        {
            if (now < pending.Until)
            {
                return 0;
            }

            _keys.Remove(pending.Number);
        }

        _last++;
        _pending[key] = new Pending(_last, now.Plus(settings.AppendUnknownMicros), 0);
        _keys[_last] = key;
        outbox.Add(new Effect.Append(_last, entry));
        return _last;
    }

    internal bool IsInFlight(AppendKey key, Instant now) =>
        _pending.TryGetValue(key, out Pending? it) && now < it.Until;

    /// <summary>
    /// Handles the broker's response. If the entry was not stored, the purpose becomes free after a delay.
    /// </summary>
    internal void OnCompleted(long number, AppendOutcome outcome, Instant now)
    {
        if (!_keys.TryGetValue(number, out AppendKey key))
        {
            return;
        }

        if (outcome is AppendOutcome.Stored stored && stored.Sequence <= _applied)
        {
            // The entry was read before its acknowledgement arrived.
            Free(number, key);
            return;
        }

        _pending[key] = outcome is AppendOutcome.Stored later
            ? _pending[key] with { Sequence = later.Sequence }
            : _pending[key] with { Until = now.Plus(settings.RepeatMicros) };
    }

    /// <summary>Frees the purposes whose entries were read.</summary>
    internal void OnApplied(ulong sequence)
    {
        _applied = sequence;
        if (_keys.Count == 0)
        {
            return;
        }

        foreach ((long number, AppendKey key) in _keys.ToArray())
        {
            if (_pending[key].Sequence is > 0 and var stored && stored <= sequence)
            {
                Free(number, key);
            }
        }
    }

    /// <summary>Discards all state, for a new incarnation.</summary>
    internal void Clear()
    {
        _pending.Clear();
        _keys.Clear();
    }

    private void Free(long number, AppendKey key)
    {
        _pending.Remove(key);
        _keys.Remove(number);
    }

    /// <summary>An in-flight append.</summary>
    /// <param name="Number">Its number.</param>
    /// <param name="Until">When it expires.</param>
    /// <param name="Sequence">Its sequence number, or 0 until it is acknowledged.</param>
    private sealed record Pending(long Number, Instant Until, ulong Sequence);
}
