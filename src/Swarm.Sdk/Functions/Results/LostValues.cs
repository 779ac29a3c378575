using Swarm.Sdk.Views;

namespace Swarm.Sdk.Functions.Results;

/// <summary>Has awaited values computed again that no running agent holds, as <c>campaign retry</c> would.</summary>
internal sealed class LostValues(SwarmClient client, string campaign)
{
    // An agent that restarts is back by then.
    private static readonly TimeSpan s_minWait = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private Task _turn = Task.CompletedTask;

    /// <summary>
    /// Waits until a call has run again. If its agent may return, it first gets as long as the call has run.
    /// </summary>
    /// <param name="activity">The call.</param>
    /// <param name="together">The calls of the same future, which are repeated at once if they are missing too.</param>
    /// <param name="missingFor">How long its value has been missing.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>Its new final state; null if it does not run again now.</returns>
    internal async Task<ActivityState?> RemakeAsync(
        string activity, string[] together, TimeSpan missingFor, CancellationToken cancellationToken)
    {
        Task<long?> started;
        lock (_lock)
        {
            // Requests to change a campaign must arrive in their order.
            _turn = started = StartAsync(_turn, activity, together, missingFor, cancellationToken);
        }

        if (await started.ConfigureAwait(false) is not { } seen)
        {
            return null;
        }

        await foreach (CampaignEvent change in client.WatchAsync(campaign, seen, cancellationToken)
            .ConfigureAwait(false))
        {
            if (change.Activity == activity && change.State.IsFinal())
            {
                return change.State;
            }
        }

        return null;
    }

    // Returns the number of an event before its end.
    private async Task<long?> StartAsync(
        Task earlier, string activity, string[] together, TimeSpan missingFor, CancellationToken cancellationToken)
    {
        await earlier.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        long seen = (await client.SummaryOfAsync(campaign, cancellationToken).ConfigureAwait(false)).LastChange;
        ActivitySummary made =
            (await client.ShowActivityAsync(campaign, activity, cancellationToken).ConfigureAwait(false)).Summary;
        if (made.State != ActivityState.Completed)
        {
            return made.State.IsFinal() ? null : seen;
        }

        Model.MissingResult[] lost =
        [
            .. from one in await client.Copies
                   .FindMissingAsync(campaign, together, onlyOfAbsent: false, cancellationToken).ConfigureAwait(false)
               where one.CanRetry && (one.IsLost || (missingFor > s_minWait && missingFor > made.Ran))
               select one,
        ];
        if (Array.Find(lost, one => one.Activity == activity) is not { } own || (await client
            .RetryWithLossesAsync(campaign, [.. lost.Select(one => $"@{one.Index}")], cancellationToken)
            .ConfigureAwait(false)).Lost == 0)
        {
            return null;
        }

        client.Connection.OnNote?.Invoke(
            $"Note: the value of '{Printable.Of(activity, 60)}' is {own.Whereabouts}, so it is computed again"
            + (lost.Length > 1 ? $", with {lost.Length - 1} more." : "."));
        return seen;
    }
}
