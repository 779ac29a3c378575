using Swarm.Sdk.Views;

namespace Swarm.Sdk.Functions.Results;

/// <summary>Follows a campaign's events once, for all futures that are awaited.</summary>
internal sealed class ActivityEnds
{
    // An open campaign may not end before its program has this answer.
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(5);

    private readonly Dictionary<string, TaskCompletionSource> _ends = new(StringComparer.Ordinal);
    private readonly CampaignRun _run;
    private readonly Task _following;

    internal ActivityEnds(CampaignRun run) => (_run, _following) = (run, FollowAsync(run));

    /// <summary>Waits until an activity has completed.</summary>
    /// <exception cref="SwarmException">It has not and will not, or no agent is reachable.</exception>
    internal async Task RequireAsync(string activity, bool isForValue, CancellationToken cancellationToken)
    {
        Task end = EndOf(activity).Task;
        await Task.WhenAny(end, _following).WaitAsync(cancellationToken).ConfigureAwait(false);
        if (!end.IsCompletedSuccessfully)
        {
            await (end.IsCompleted ? Task.CompletedTask : _following).ConfigureAwait(false);
            await RequireCompletedAsync(activity, isForValue, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>The same by its state now, since a failure in the events may have been retried.</summary>
    internal async Task RequireCompletedAsync(string activity, bool isForValue, CancellationToken cancellationToken)
    {
        while (true)
        {
            List<ActivitySummary> all = await _run.Client.ListActivitiesAsync(_run.Id, null, cancellationToken)
                .ToListAsync(cancellationToken).ConfigureAwait(false);
            switch (all.Find(one => one.Name == activity))
            {
                case null:
                    throw Campaign.AddedTooLate(activity);
                case { State: ActivityState.Completed }:
                    return;
                case { } ended when ended.State.IsFinal():
                    ActivitySummary cause = CauseOf(ended, all.ToDictionary(one => one.Index));
                    throw StepException.Of(
                        activity, (cause.Name, cause.State, cause.Code, cause.Message, cause.Facts), isForValue);
                default:
                    await Task.WhenAny(_following, Task.Delay(s_pause, _run.Client.Connection.Time, cancellationToken))
                        .Unwrap().ConfigureAwait(false);
                    await (_following.IsCompleted ? _run.Completion.WaitAsync(cancellationToken) : Task.CompletedTask)
                        .ConfigureAwait(false);
                    break;
            }
        }
    }

    /// <summary>Waits until the campaign's last event has been followed.</summary>
    internal Task WaitForCampaignAsync(CancellationToken cancellationToken) => _following.WaitAsync(cancellationToken);

    private static ActivitySummary CauseOf(ActivitySummary ended, Dictionary<int, ActivitySummary> all)
    {
        while (ended.State == ActivityState.Skipped && ended.Parents.Select(index => all[index])
            .Where(parent => parent.State > ActivityState.Completed).MinBy(parent => parent.State) is { } earlier)
        {
            ended = earlier;
        }

        return ended;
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
