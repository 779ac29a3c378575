using System.Runtime.CompilerServices;
using Swarm.Protocol.V1;

namespace Swarm.Sdk.Wire;

/// <summary>
/// One call of a watch. The stream of an agent that is cut off from the log only falls silent, so this one ends when
/// the client leaves that agent.
/// </summary>
internal static class WatchStream
{
    internal static IAsyncEnumerable<CampaignChange> Of(
        FailoverConnection link, WatchCampaignRequest request, CancellationToken cancellationToken)
    {
        return link.LogReach is { } check
            ? UntilLeftAsync(link, check.Interval, Open, cancellationToken) : Open(cancellationToken);

        IAsyncEnumerable<CampaignChange> Open(CancellationToken token) =>
            link.ReadAsync((c, r, o) => c.WatchCampaign(r, o), request, token);
    }

    private static async IAsyncEnumerable<CampaignChange> UntilLeftAsync(
        FailoverConnection link,
        TimeSpan interval,
        Func<CancellationToken, IAsyncEnumerable<CampaignChange>> open,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        int used = await link.PreferLogAsync(cancellationToken).ConfigureAwait(false);
        using CancellationTokenSource leaving = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        IAsyncEnumerator<CampaignChange> changes = open(leaving.Token).GetAsyncEnumerator(leaving.Token);
        await using ConfiguredAsyncDisposable closing = changes.ConfigureAwait(false);
        while (await WaitAsync(changes.MoveNextAsync().AsTask()).ConfigureAwait(false))
        {
            yield return changes.Current;
        }

        async Task<bool> WaitAsync(Task<bool> next)
        {
            try
            {
                while (!await EndsWithinAsync(next, interval).ConfigureAwait(false))
                {
                    if (await link.PreferLogAsync(cancellationToken).ConfigureAwait(false) != used)
                    {
                        return false;
                    }
                }

                return await next.ConfigureAwait(false);
            }
            finally
            {
                // An enumerator cannot be disposed while it reads.
                if (!next.IsCompleted)
                {
                    await leaving.CancelAsync().ConfigureAwait(false);
                    await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                }
            }
        }
    }

    private static async Task<bool> EndsWithinAsync(Task task, TimeSpan limit)
    {
        await task.WaitAsync(limit, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }
}
