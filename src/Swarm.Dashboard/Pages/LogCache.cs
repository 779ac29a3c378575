using Swarm.Analysis.Traces;
using Swarm.Sdk.Views;

namespace Swarm.Dashboard.Pages;

/// <summary>
/// The logs that pages have used lately. A read outlives the request that started it, and each agent's logs are read
/// one at a time, so an agent that hangs delays only its own. Thread-safe.
/// </summary>
internal sealed class LogCache(Func<LogQuery, CancellationToken, Task<LogTail>> read, TimeProvider time)
{
    private const int MaxLogs = 10_000;
    private const long MaxSize = 48 << 20;

    private static readonly TimeSpan s_runningLifetime = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan s_retryDelay = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_slowFailure = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly Dictionary<(string Campaign, int Activity, int Attempt, long Assigned), Entry> _entries = [];
    private readonly Dictionary<string, Lane> _lanes = [];
    private long _uses;

    /// <summary>The log of an activity's latest attempt as it was last read; null if it has not been.</summary>
    internal Fetched<LogLines>? Find(string campaign, TracedActivity activity)
    {
        lock (_gate)
        {
            return EntryOf(campaign, activity).Last?.Log;
        }
    }

    /// <summary>Reads that log unless the last reading is still valid. The task ends when there is one.</summary>
    internal Task UpdateAsync(string campaign, TracedActivity activity)
    {
        TracedAttempt attempt = activity.Latest!;
        lock (_gate)
        {
            Entry entry = EntryOf(campaign, activity);
            if (entry.Read.IsCompleted && !IsValid(entry.Last, attempt))
            {
                LogQuery query = new(campaign, $"@{activity.Index}", attempt.Number, TailLines: LogLines.MaxLines + 1);
                Lane lane = _lanes.GetValueOrDefault(attempt.Agent) ?? (_lanes[attempt.Agent] = new Lane());
                entry.Read = lane.Read = ReadAsync(query, attempt, entry, lane, lane.Read);
            }

            return entry.Read;
        }
    }

    /// <summary>Forgets the least recently used logs that exceed the limits.</summary>
    internal void Trim()
    {
        lock (_gate)
        {
            (int count, long size) = (0, 0);
            foreach (((string, int, int, long) key, Entry entry) in _entries.OrderByDescending(one => one.Value.Use))
            {
                size += entry.Last?.Log.Value?.Size ?? 0;
                if (++count > MaxLogs || size > MaxSize)
                {
                    _entries.Remove(key);
                }
            }
        }
    }

    private Entry EntryOf(string campaign, TracedActivity activity)
    {
        (string, int, int, long) key =
            (campaign, activity.Index, activity.Latest!.Number, activity.Latest.AssignedMicros);
        Entry entry = _entries.GetValueOrDefault(key) ?? (_entries[key] = new Entry());
        entry.Use = ++_uses;
        return entry;
    }

    // A program that was canceled, or whose agent was lost, may write more after its attempt has ended.
    private bool IsValid(Reading? last, TracedAttempt attempt) => last switch
    {
        null => false,
        { Log.Value: null } => time.GetElapsedTime(last.At) < s_retryDelay,
        { Attempt.IsOpen: true } => attempt.IsOpen && time.GetElapsedTime(last.At) < s_runningLifetime,
        { Attempt.State: ActivityState.Completed or ActivityState.Failed } => true,
        _ => time.GetElapsedTime(last.At) < s_retryDelay,
    };

    private async Task ReadAsync(LogQuery query, TracedAttempt attempt, Entry entry, Lane lane, Task previous)
    {
        await previous.ConfigureAwait(ConfigureAwaitOptions.ForceYielding | ConfigureAwaitOptions.SuppressThrowing);
        if (lane.Silence is { } silence && time.GetElapsedTime(silence.At) < s_retryDelay)
        {
            entry.Last = silence;
            return;
        }

        long began = time.GetTimestamp();
        Fetched<LogLines> log = await Fetched.OfAsync(
            async token => LogLines.Of(await read(query, token)), time, CancellationToken.None);
        Reading reading = new(log, attempt, time.GetTimestamp());

        // A quick failure says nothing about the next log, of which another agent may have a copy.
        lane.Silence = log.Value is null && time.GetElapsedTime(began) >= s_slowFailure ? reading : null;
        entry.Last = reading;
    }

    private sealed record Reading(Fetched<LogLines> Log, TracedAttempt Attempt, long At);

    private sealed class Entry
    {
        internal Task Read { get; set; } = Task.CompletedTask;

        internal Reading? Last { get; set; }

        internal long Use { get; set; }
    }

    private sealed class Lane
    {
        internal Task Read { get; set; } = Task.CompletedTask;

        internal Reading? Silence { get; set; }
    }
}
