namespace Swarm.Sdk.Functions.Results;

/// <summary>Follows a campaign's events once, for all futures that are awaited.</summary>
internal sealed class ActivityEnds
{
    private readonly Dictionary<string, TaskCompletionSource> _ends = new(StringComparer.Ordinal);
    private readonly Task _following;

    internal ActivityEnds(CampaignRun run) => _following = FollowAsync(run);

    /// <summary>Waits until an activity has had a final state, or the campaign has ended.</summary>
    /// <returns>Whether that state was <see cref="ActivityState.Completed"/>.</returns>
    /// <exception cref="SwarmException">No agent is reachable.</exception>
    internal async Task<bool> WaitAsync(string activity, CancellationToken cancellationToken)
    {
        Task end = EndOf(activity).Task;
        await Task.WhenAny(end, _following).WaitAsync(cancellationToken).ConfigureAwait(false);
        return end.IsCompleted ? end.IsCompletedSuccessfully
            : await WaitForCampaignAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits for the campaign's end, and returns false.</summary>
    internal async Task<bool> WaitForCampaignAsync(CancellationToken cancellationToken)
    {
        await _following.WaitAsync(cancellationToken).ConfigureAwait(false);
        return false;
    }

    private TaskCompletionSource EndOf(string activity)
    {
        lock (_ends)
        {
            return _ends.GetValueOrDefault(activity)
                ?? (_ends[activity] = new(TaskCreationOptions.RunContinuationsAsynchronously));
        }
    }

    private async Task FollowAsync(CampaignRun run)
    {
        await foreach (CampaignEvent change in run.ReadEventsAsync(0, withValues: true).ConfigureAwait(false))
        {
            run.Values.OnEvent(change);
            if (change is { Activity: { } name } && change.State.IsFinal())
            {
                _ = change.State == ActivityState.Completed ? EndOf(name).TrySetResult() : EndOf(name).TrySetCanceled();
            }
        }
    }
}
