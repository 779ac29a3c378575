using Swarm.Plugins.Batch;

namespace Swarm.Agent.Execution.PluginCalls;

/// <summary>Cancels a plugin's run at its time limit, which does not count the suspensions of a batch job.</summary>
internal sealed class RunDeadline(
    RunProgress progress, TimeSpan limit, TimeProvider time, CancellationToken cancellationToken) : IAsyncDisposable
{
    // A job that was never suspended is normally stopped within this time, and is not shown as waiting first.
    private static readonly TimeSpan s_overtimeDelay = TimeSpan.FromSeconds(3);

    private readonly CancellationTokenSource _ending =
        CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
    private readonly CancellationTokenSource _disposed = new();
    private ITimer? _timer;
    private Task _extending = Task.CompletedTask;

    internal CancellationToken Token => _ending.Token;

    private TimeSpan Left => limit - time.GetElapsedTime(progress.Since);

    /// <param name="after">When it is due; null for the limit, counted from the start of the job.</param>
    internal void Start(TimeSpan? after)
    {
        if (Left <= TimeSpan.Zero && progress.Suspensions is not null)
        {
            progress.BeginOvertime();
        }

        _timer = time.CreateTimer(
            _ => OnDue(), null, after ?? new TimeSpan(Math.Max(0, Left.Ticks)), Timeout.InfiniteTimeSpan);
    }

    public async ValueTask DisposeAsync()
    {
        await (_timer?.DisposeAsync() ?? default);
        await _disposed.CancelAsync();
        await _extending;
        _disposed.Dispose();
        _ending.Dispose();
    }

    private void OnDue()
    {
        if (progress.Suspensions is { } suspensions)
        {
            _extending = ExtendAsync(suspensions, _disposed.Token);
        }
        else
        {
            _ending.Cancel();
        }
    }

    private async Task ExtendAsync(JobSuspensions suspensions, CancellationToken token)
    {
        await using (time.CreateTimer(_ => progress.BeginOvertime(), null, s_overtimeDelay, Timeout.InfiniteTimeSpan))
        {
            await suspensions.WaitOutAsync(() => -Left, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (!token.IsCancellationRequested)
        {
            await _ending.CancelAsync();
        }
    }
}
