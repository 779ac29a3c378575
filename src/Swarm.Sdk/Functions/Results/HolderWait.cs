using System.Collections.Concurrent;
using Swarm.Sdk.Wire;

namespace Swarm.Sdk.Functions.Results;

/// <summary>Repeats the download of a value while the agent that holds it is away, or until it is made again.</summary>
internal sealed class HolderWait(SwarmClient client, string campaign)
{
    private const int MaxRemakes = 3;

    // An agent that is cut off counts as a member for a while.
    private static readonly TimeSpan s_detectionTime = TimeSpan.FromMinutes(1);

    private readonly long _began = client.Connection.Time.GetTimestamp();
    private readonly ConcurrentDictionary<string, bool> _announced = [];
    private readonly LostValues _lost = new(client, campaign);

    /// <param name="activity">The call.</param>
    /// <param name="together">All calls of its future.</param>
    /// <param name="fetch">Downloads its value.</param>
    /// <param name="onFailed">Throws the failure of a call that has run again.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="SwarmException">The value is gone, or its agent has not come back in time.</exception>
    internal async Task<T> FetchAsync<T>(
        string activity,
        string[] together,
        Func<Task<T>> fetch,
        Func<Task> onFailed,
        CancellationToken cancellationToken)
        where T : class
    {
        TimeProvider time = client.Connection.Time;
        Reconnect reconnect = new(time, _began);
        (long? missingAt, long? awayAt, int remakes) = (null, null, 0);
        try
        {
            while (true)
            {
                if (await reconnect.RunAsync(
                    TryAsync,
                    failure => IsMissing(failure) && time.GetElapsedTime(awayAt!.Value) < s_detectionTime,
                    cancellationToken).ConfigureAwait(false) is { } value)
                {
                    return value;
                }

                (missingAt, awayAt, remakes) = (null, null, remakes + 1);
            }
        }
        catch (SwarmException lost) when (IsMissing(lost))
        {
            throw new SwarmException(
                lost.Code,
                $"The value of '{Printable.Of(activity, 60)}' cannot be fetched ({lost.Message}). Start the agents "
                + $"that are down ('swarm agent list --all'), and run the file again with --id {campaign}. If the "
                + "value is lost for good, --resume computes it again.",
                lost);
        }

        // Null if the call has run again.
        async Task<T?> TryAsync(CancellationToken token)
        {
            try
            {
                return await fetch().ConfigureAwait(false);
            }
            catch (SwarmException lost) when (IsMissing(lost))
            {
                missingAt ??= time.GetTimestamp();
                if (remakes < MaxRemakes && await TryRemakeAsync(token).ConfigureAwait(false) is { } state)
                {
                    await (state == ActivityState.Completed ? Task.CompletedTask : onFailed()).ConfigureAwait(false);
                    return null;
                }

                string? awaited = await FindAwaitedAsync(activity, token).ConfigureAwait(false);
                if (awaited is not null && awayAt is not null && _announced.TryAdd(awaited, true))
                {
                    client.Connection.OnNote?.Invoke(
                        $"Note: the value of '{Printable.Of(activity, 60)}' waits for {awaited}, for up to "
                        + $"{(int)reconnect.Limit.TotalMinutes} minutes.");
                }

                awayAt = awaited is null && awayAt is not null ? awayAt : time.GetTimestamp();
                throw;
            }
        }

        async Task<ActivityState?> TryRemakeAsync(CancellationToken token)
        {
            try
            {
                return await _lost.RemakeAsync(activity, together, time.GetElapsedTime(missingAt!.Value), token)
                    .ConfigureAwait(false);
            }
            catch (SwarmException)
            {
                // No agent answers, or the retry is refused. The value may still come back.
                return null;
            }
        }
    }

    private static bool IsMissing(Exception failure) => (failure as SwarmException)?.Code
        is ErrorCode.InputMissing or ErrorCode.PeerUnreachable or ErrorCode.TransferFailed or ErrorCode.NotReady;

    // Null if nothing shows that the value may come back.
    private async Task<string?> FindAwaitedAsync(string activity, CancellationToken cancellationToken)
    {
        try
        {
            Views.ActivitySummary made =
                (await client.ShowActivityAsync(campaign, activity, cancellationToken).ConfigureAwait(false)).Summary;
            bool isAway = !(await client.AgentsAsync(all: true, cancellationToken).ConfigureAwait(false)).Agents
                .Any(one => one.Agent == made.Agent && one.State is "self" or "member" or "evicted");
            return !made.State.IsFinal() ? "its call to run again"
                : isAway && made.State == ActivityState.Completed ? $"agent '{Printable.Of(made.Agent)}'" : null;
        }
        catch (SwarmException away) when (away.Code is ErrorCode.PeerUnreachable or ErrorCode.NotReady)
        {
            return "any agent to answer";
        }
    }
}
