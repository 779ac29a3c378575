namespace Swarm.Plugins.Batch;

/// <summary>Reports when a job started, from its marker, so that its time limit does not wait for a poll.</summary>
/// <param name="context">The attempt.</param>
/// <param name="script">The job's script.</param>
/// <param name="running">The progress of a running job.</param>
internal sealed class JobStartWatcher(ActivityContext context, JobScript script, ActivityProgress running)
{
    private const double MaxPauseSeconds = 10;
    private const double PauseGrowth = 1.1;

    private double _pauseSeconds = 1;
    private long? _waitingAt;

    /// <summary>Whether the start has been reported.</summary>
    internal bool HasStarted { get; private set; }

    /// <summary>Waits for a poll, and looks for the marker meanwhile.</summary>
    internal async Task<JobListing> WaitAsync(Task<JobListing> poll, CancellationToken cancellationToken)
    {
        // A job may have been lost while the agent was down. The poll must show that before the limit stops it.
        if (!HasStarted && _waitingAt is null && script.ReadTimeSinceStart() > context.Spec.TimeLimit)
        {
            await poll.WaitAsync(cancellationToken);
        }

        while (!Check() && !poll.IsCompleted)
        {
            await ((Task)poll).WaitAsync(TimeSpan.FromSeconds(_pauseSeconds), context.Time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            _pauseSeconds = Math.Min(MaxPauseSeconds, _pauseSeconds * PauseGrowth);
        }

        return await poll.WaitAsync(cancellationToken);
    }

    private bool Check()
    {
        if (HasStarted)
        {
            return true;
        }

        if (script.ReadTimeSinceStart() is not { } elapsed)
        {
            _waitingAt = context.Time.GetTimestamp();
            return false;
        }

        // Some file systems stamp a file with its writer's clock. A node whose clock is behind must not lose time.
        TimeSpan most = _waitingAt is { } last ? context.Time.GetElapsedTime(last) : elapsed;
        context.Progress.Report(running with { Elapsed = elapsed < most ? elapsed : most });
        return HasStarted = true;
    }
}
