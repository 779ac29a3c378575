using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Runtime;
using Swarm.Core.Messages;

namespace Swarm.Agent.Staging.Transfers;

/// <summary>Asks the swarm, through the core, which agents hold some content.</summary>
internal sealed class ContentLocator(
    FabricOptions options, AgentMailbox mailbox, TimeProvider time, ILogger logger) : IDisposable
{
    // Enough concurrent queries to keep the transfer slots busy, without asking for all inputs at once.
    private const int QueriesPerSlot = 4;

    private readonly ConcurrentDictionary<long, TaskCompletionSource<Effect.Fetch>> _pending = new();
    private readonly SemaphoreSlim _querySlots = new(options.TransferSlots * QueriesPerSlot);
    private long _numbers;

    /// <summary>Completes a query with the core's offers, best first.</summary>
    internal void OnOffers(Effect.Fetch answer)
    {
        if (_pending.TryRemove(answer.Number, out TaskCompletionSource<Effect.Fetch>? pending))
        {
            pending.TrySetResult(answer);
        }
    }

    /// <summary>Acquires a query slot; disposing of the result releases it.</summary>
    internal async ValueTask<IDisposable> EnterAsync(CancellationToken cancellationToken)
    {
        await _querySlots.WaitAsync(cancellationToken);
        return new QuerySlot(_querySlots);
    }

    /// <summary>The offers for some content; none if the query times out.</summary>
    internal async Task<Effect.Fetch> LocateAsync(DataRequest need, CancellationToken cancellationToken)
    {
        long number = Interlocked.Increment(ref _numbers);
        TaskCompletionSource<Effect.Fetch> answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _pending[number] = answer;
        Log.Asking(logger, need);
        try
        {
            await mailbox.PostAsync(
                new AgentInput.DataRequested(need with { Number = number }), cancellationToken);
            return await answer.Task.WaitAsync(options.OfferTimeout, time, cancellationToken);
        }
        catch (TimeoutException)
        {
            return new Effect.Fetch(number, []);
        }
        finally
        {
            _pending.TryRemove(number, out _);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _querySlots.Dispose();

    /// <summary>Releases a query slot on disposal.</summary>
    private sealed class QuerySlot(SemaphoreSlim slots) : IDisposable
    {
        public void Dispose() => slots.Release();
    }
}
