namespace Swarm.Agent.Execution.PluginCalls;

/// <summary>Cancels a plugin's run at its time limit, which does not count the suspensions of a batch job.</summary>
internal sealed class RunDeadline : IAsyncDisposable
{
    private static readonly TimeSpan s_recheck = TimeSpan.FromSeconds(1);

    private readonly RunProgress _progress;
    private readonly TimeSpan _limit;
    private readonly bool _isReattached;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _ending;
    private readonly ITimer _timer;

    internal RunDeadline(
        RunProgress progress, TimeSpan limit, bool isReattached, TimeProvider time, CancellationToken cancellationToken)
    {
        (_progress, _limit, _isReattached, _time) = (progress, limit, isReattached, time);
        _ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _timer = time.CreateTimer(_ => OnDue(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    internal CancellationToken Token => _ending.Token;

    /// <summary>Only the batch system knows how long a job has run while no agent watched it.</summary>
    internal bool IsLeftToBatchSystem => _isReattached && _progress.LimitIsWalltime;

    private TimeSpan Left => _limit - _time.GetElapsedTime(_progress.Since);

    private bool IsExtended => IsLeftToBatchSystem || _progress.IsSuspended
        || (_progress.Suspended > TimeSpan.Zero && Left + _progress.Suspended > TimeSpan.Zero);

    /// <param name="after">When it is due; null for the limit, counted from the start of the job.</param>
    internal void Start(TimeSpan? after)
    {
        if (Left <= TimeSpan.Zero && IsExtended)
        {
            _progress.BeginOvertime();
        }

        _timer.Change(after ?? new TimeSpan(Math.Max(0, Left.Ticks)), s_recheck);
    }

    public async ValueTask DisposeAsync()
    {
        await _timer.DisposeAsync();
        _ending.Dispose();
    }

    private void OnDue()
    {
        if (!IsExtended)
        {
            _ending.Cancel();
        }
        else if (!_progress.IsInOvertime)
        {
            _progress.BeginOvertime();
        }
    }
}
