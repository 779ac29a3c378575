namespace Swarm.Agent.Platform;

/// <summary>Stops a program that writes into the <see cref="LogReserve"/>, where no full disk would stop it.</summary>
internal sealed class ReserveWatch : IDisposable
{
    /// <summary>What a program may add to its files in the reserve, for example by printing its progress.</summary>
    internal const long SlackBytes = 1 << 20;

    // The next check comes before the fastest disk could have filled the room.
    private const double MaxBytesPerSecond = 4e9;

    // Measuring a large folder takes at most a tenth of the time.
    private const int PauseFactor = 10;

    private static readonly TimeSpan s_minPause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan s_maxPause = TimeSpan.FromSeconds(1);

    // Disks fill in real time, whichever clock the agent has.
    private static readonly TimeProvider s_time = TimeProvider.System;

    private readonly Lock _gate = new();
    private readonly string _folder;
    private readonly Func<ReserveWatch, bool> _isHarmful;
    private readonly CancellationToken _canceled;
    private readonly CancellationTokenSource _stop;
    private readonly ITimer _timer;
    private long? _leastOwnBytes;
    private bool _isDisposed;

    private ReserveWatch(string folder, Func<ReserveWatch, bool> isHarmful, CancellationToken canceled)
    {
        _folder = folder;
        _isHarmful = isHarmful;
        _canceled = canceled;
        _stop = CancellationTokenSource.CreateLinkedTokenSource(canceled);
        Token = _stop.Token;
        _timer = s_time.CreateTimer(_ => Check(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timer.Change(s_minPause, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Canceled by the watch, or with the token that it was given.</summary>
    internal CancellationToken Token { get; }

    /// <summary>Whether only the watch has canceled <see cref="Token"/>.</summary>
    internal bool HasStopped => Token.IsCancellationRequested && !_canceled.IsCancellationRequested;

    /// <summary>Watches a step, which goes on in the reserve as long as its folder does not grow.</summary>
    /// <param name="runsOnce">Whether it cannot be repeated, and may therefore use the space of the ballast.</param>
    internal static ReserveWatch OfStep(string folder, bool runsOnce, CancellationToken canceled) =>
        new(folder, watch => watch.HasGrown() && (!runsOnce || LogReserve.IsSpentAt(folder)), canceled);

    /// <summary>Runs a download or a build in a folder, and stops it as soon as only the reserve is left.</summary>
    /// <exception cref="SwarmException">It was stopped, or there was no room to begin.</exception>
    internal static async Task<T> RunAsync<T>(
        string folder, Func<CancellationToken, Task<T>> work, CancellationToken cancellationToken)
    {
        if (LogReserve.RoomAt(folder) < 0)
        {
            throw ErrorAt(folder);
        }

        using ReserveWatch watch = new(folder, _ => true, cancellationToken);
        try
        {
            return await work(watch.Token);
        }
        catch (OperationCanceledException) when (watch.HasStopped)
        {
            throw ErrorAt(folder);
        }
    }

    /// <summary>The error of work that has reached the reserve.</summary>
    internal static SwarmException ErrorAt(string folder) => new(
        ErrorCode.DiskFull,
        $"the disk is full but for the {LogReserve.SizeAt(folder) >> 20} MiB that the log needs; free some, or move "
        + "fabric.root to another disk");

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            _timer.Dispose();
            _stop.Dispose();
        }
    }

    private void Check()
    {
        long began = s_time.GetTimestamp();
        long room = LogReserve.RoomAt(_folder) ?? long.MaxValue;
        if (room >= 0)
        {
            _leastOwnBytes = null;
        }

        bool mustStop = room < 0 && _isHarmful(this);
        double seconds = Math.Clamp(room / MaxBytesPerSecond, s_minPause.TotalSeconds, s_maxPause.TotalSeconds);
        lock (_gate)
        {
            if (_isDisposed)
            {
                return;
            }

            if (mustStop)
            {
                // Asynchronously, so that no callback of the work runs under the lock.
                _stop.CancelAfter(TimeSpan.Zero);
                return;
            }

            _timer.Change(
                TimeSpan.FromSeconds(seconds) + (s_time.GetElapsedTime(began) * PauseFactor), Timeout.InfiniteTimeSpan);
        }
    }

    private bool HasGrown()
    {
        try
        {
            long ownBytes = DiskFailure.OwnBytesOf(_folder);
            _leastOwnBytes = Math.Min(ownBytes, _leastOwnBytes ?? ownBytes);
            return ownBytes > _leastOwnBytes + SlackBytes;
        }
        catch (Exception changed) when (changed is IOException or UnauthorizedAccessException)
        {
            // The folder does not exist yet, or the program has just removed a part of it.
            return false;
        }
    }
}
