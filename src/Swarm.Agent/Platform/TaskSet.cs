using System.Collections.Concurrent;
using System.Threading.Channels;

namespace Swarm.Agent.Platform;

/// <summary>Tracks background tasks so that their owner can await them at shutdown.</summary>
internal sealed class TaskSet
{
    private readonly ConcurrentDictionary<Item, bool> _items = new();
    private readonly TaskCompletionSource<Exception> _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The number of running tasks.</summary>
    internal int Count => _items.Count;

    /// <summary>Completes with the first unexpected exception, which is a bug and ends the process.</summary>
    internal Task<Exception> Failed => _failed.Task;

    /// <summary>Starts work; its task is kept until it ends.</summary>
    internal void Start(Func<Task> work)
    {
        Item item = new();
        _items[item] = true;
        item.Task = RunAsync(item, work);
    }

    /// <summary>Waits until all that were started have ended.</summary>
    internal async Task WhenAllAsync()
    {
        while (!_items.IsEmpty)
        {
            await Task.WhenAll(_items.Keys.Select(item => item.Task));
            await Task.Yield();
        }
    }

    private async Task RunAsync(Item item, Func<Task> work)
    {
        await Task.Yield();
        try
        {
            await work();
        }
        catch (Exception end) when (end is OperationCanceledException or ChannelClosedException)
        {
            // Canceled, or the mailbox was closed.
        }
        catch (Exception bug)
        {
            // Only the first exception is reported. The owner still waits for the other tasks.
            _failed.TrySetResult(bug);
        }
        finally
        {
            _items.TryRemove(item, out _);
        }
    }

    /// <summary>One started task.</summary>
    private sealed class Item
    {
        internal Task Task { get; set; } = Task.CompletedTask;
    }
}
