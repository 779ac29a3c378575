using Swarm.Core.Primitives;
using Swarm.Plugins;
using Swarm.Plugins.Batch;

namespace Swarm.Agent.Execution.PluginCalls;

/// <summary>
/// Rate-limits a plugin's progress reports: the first is sent immediately, then at most one a second, always ending
/// with the latest.
/// </summary>
internal sealed class RunProgress(
    Func<ActivityState, StatusNote, ValueTask> send,
    bool isWaiting,
    TimeProvider time,
    CancellationToken cancellationToken) : IProgress<ActivityProgress>
{
    private const int MaxLength = 200;

    private static readonly TimeSpan s_minInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private CancellationTokenSource? _ending;
    private Task _sending = Task.CompletedTask;
    private (bool IsWaiting, StatusNote Note) _latest = (isWaiting, StatusNote.None);
    private (bool IsWaiting, StatusNote Note) _sent = (isWaiting, StatusNote.None);
    private Action? _onStarted;
    private bool _isOver;
    private bool _mustRepeat;

    /// <summary>When the attempt began to run, or began to wait if it still does.</summary>
    internal long Since { get; private set; } = time.GetTimestamp();

    /// <summary>Whether it has not begun to run, like a job in a queue.</summary>
    internal bool IsWaiting => _latest.IsWaiting;

    /// <inheritdoc cref="ActivityProgress.Suspensions"/>
    internal JobSuspensions? Suspensions { get; private set; }

    /// <summary>Whether the time limit has elapsed, but the job may not have run for all of it.</summary>
    internal bool IsInOvertime { get; private set; }

    /// <summary>How long a batch job that has ended was suspended; null for other attempts.</summary>
    internal TimeSpan? Suspended { get; private set; }

    /// <summary>Reads <see cref="Suspended"/>, before the folder of a reattached job is removed.</summary>
    internal void ReadSuspended() => Suspended = Suspensions?.ReadTotal();

    internal void BeginOvertime()
    {
        IsInOvertime = true;
        Repeat();
    }

    /// <summary>Staging and preparation are over: they do not count as running.</summary>
    /// <param name="elapsed">How long it has run under earlier processes.</param>
    internal void Restart(TimeSpan elapsed = default)
    {
        lock (_gate)
        {
            Since = time.GetTimestamp() - (long)(elapsed.TotalSeconds * time.TimestampFrequency);
        }
    }

    /// <inheritdoc/>
    public void Report(ActivityProgress value)
    {
        string line = Printable.Of(
            value.Fraction is { } done ? $"{(int)(Math.Clamp(done, 0, 1) * 100)} %: {value.Line}" : value.Line,
            MaxLength);
        lock (_gate)
        {
            if (_isOver)
            {
                return;
            }

            Suspensions = value.Suspensions ?? Suspensions;
            if (_latest.IsWaiting && !value.IsWaiting)
            {
                Since = time.GetTimestamp() - (long)(value.Elapsed.TotalSeconds * time.TimestampFrequency);
                _onStarted?.Invoke();
            }

            // A running attempt never goes back to waiting.
            _latest = (_latest.IsWaiting && value.IsWaiting, new StatusNote(line, StatusFacts.Of(value.Wait)));
            StartSending();
        }
    }

    /// <summary>
    /// Reports the progress again although it is unchanged: each report carries the latest checkpoint.
    /// </summary>
    internal void Repeat()
    {
        lock (_gate)
        {
            if (!_isOver)
            {
                _mustRepeat = true;
                StartSending();
            }
        }
    }

    /// <summary>
    /// Sets the callback for when the attempt starts running, and calls it now if it already has. Null clears it.
    /// </summary>
    internal void WhenStarted(Action? action)
    {
        lock (_gate)
        {
            _onStarted = action;
            if (!_latest.IsWaiting)
            {
                action?.Invoke();
            }
        }
    }

    /// <summary>Stops reporting.</summary>
    internal async ValueTask EndAsync()
    {
        lock (_gate)
        {
            _isOver = true;
            _onStarted = null;
        }

        if (_ending is { } ending)
        {
            await ending.CancelAsync();
            await _sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            ending.Dispose();
        }
    }

    private void StartSending()
    {
        if (_sending.IsCompleted)
        {
            _ending ??= CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            _sending = SendAsync(_ending.Token);
        }
    }

    private async Task SendAsync(CancellationToken token)
    {
        await Task.Yield();
        while (true)
        {
            (bool IsWaiting, StatusNote Note) next;
            lock (_gate)
            {
                if (_latest == _sent && !_mustRepeat)
                {
                    _sending = Task.CompletedTask;
                    return;
                }

                _mustRepeat = false;
                next = _sent = _latest;
            }

            await send(next.IsWaiting ? ActivityState.StagingIn : ActivityState.Running, next.Note);
            await Task.Delay(s_minInterval, time, token);
        }
    }
}
