using System.Runtime.CompilerServices;
using System.Threading.Channels;

namespace Swarm.Sdk.Wire;

/// <summary>Reports the activities of a campaign as they complete.</summary>
internal static class CompletedActivities
{
    // The most that one listing may name.
    private const int MaxBatch = 1000;

    /// <summary>
    /// Their indices, in the order of completion. Each batch has those that completed while the caller was busy. It
    /// ends with the campaign, or when no agent can be watched any more.
    /// </summary>
    internal static async IAsyncEnumerable<IReadOnlyList<int>> ReadAsync(
        FailoverConnection link, string campaign, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        Channel<int> queue = Channel.CreateBounded<int>(MaxBatch);
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task watching = WatchAsync(new(link, campaign, 0, 0) { OnNote = null }, queue.Writer, stop.Token);
        try
        {
            while (await queue.Reader.WaitToReadAsync(cancellationToken).ConfigureAwait(false))
            {
                List<int> batch = [];
                while (batch.Count < MaxBatch && queue.Reader.TryRead(out int index))
                {
                    batch.Add(index);
                }

                yield return batch;
            }
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
            await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task WatchAsync(
        ResumingWatch watch, ChannelWriter<int> completed, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (CampaignEvent change in watch.ReadAsync(cancellationToken).ConfigureAwait(false))
            {
                if (change is { State: ActivityState.Completed, Activity: not null })
                {
                    await completed.WriteAsync(change.Index, cancellationToken).ConfigureAwait(false);
                }
            }
        }
        finally
        {
            completed.Complete();
        }
    }
}
