using System.Collections.Concurrent;

namespace Swarm.Agent.Platform;

/// <summary>Deduplicates concurrent work on sets of keys that may overlap.</summary>
internal sealed class BatchFlight<TKey>
    where TKey : notnull
{
    private readonly ConcurrentDictionary<TKey, Task> _claims = new();

    /// <summary>
    /// Works on the keys on which nobody else does, and then waits for the work on the others, whatever its outcome.
    /// </summary>
    internal async Task RunAsync(IEnumerable<TKey> keys, Func<TKey[], Task> work, CancellationToken cancellationToken)
    {
        TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TKey[] all = [.. keys.Distinct()];
        ILookup<Task, TKey> claims = all.ToLookup(key => _claims.GetOrAdd(key, done.Task));
        TKey[] own = [.. claims[done.Task]];
        try
        {
            await (own.Length > 0 ? work(own) : Task.CompletedTask);
        }
        finally
        {
            Array.ForEach(own, key => _claims.TryRemove(key, out _));
            done.SetResult();
        }

        await Task.WhenAll(claims.Select(claim => claim.Key)).WaitAsync(cancellationToken);
    }
}
