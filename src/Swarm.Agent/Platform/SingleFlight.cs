using System.Collections.Concurrent;

namespace Swarm.Agent.Platform;

/// <summary>
/// Deduplicates concurrent work by key (single flight). A caller that cancels stops waiting, but the work continues for
/// the others.
/// </summary>
internal sealed class SingleFlight<TKey, TResult>
    where TKey : notnull
{
    private readonly ConcurrentDictionary<TKey, TaskCompletionSource<TResult>> _flights = new();
    private readonly TaskSet _tasks = new();

    /// <summary>Starts the work for a key, or joins the one in progress.</summary>
    internal Task<TResult> GetAsync(TKey key, Func<Task<TResult>> work, CancellationToken cancellationToken)
    {
        TaskCompletionSource<TResult> mine = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource<TResult> flight = _flights.GetOrAdd(key, mine);
        if (flight == mine)
        {
            _tasks.Start(() => RunAsync(key, mine, work));
        }

        return flight.Task.WaitAsync(cancellationToken);
    }

    /// <summary>Waits until all work has ended.</summary>
    internal Task WhenAllAsync() => _tasks.WhenAllAsync();

    private async Task RunAsync(TKey key, TaskCompletionSource<TResult> flight, Func<Task<TResult>> work)
    {
        Task<TResult> result = work();
        await ((Task)result).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _flights.TryRemove(key, out _);
        flight.SetFromTask(result);
    }
}
