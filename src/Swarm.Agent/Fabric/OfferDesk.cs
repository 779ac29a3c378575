using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Swarm.Core;
using Swarm.Core.Fabric;

namespace Swarm.Agent.Fabric;

/// <summary>Asks the swarm, through the core, which agents hold some content.</summary>
internal sealed class OfferDesk(
    FabricOptions options, AgentMailbox mailbox, TimeProvider time, ILogger logger) : IDisposable
{
    // Enough concurrent queries to keep the transfer slots busy, without asking for all inputs at once.
    private const int AsksPerSlot = 4;

    private readonly ConcurrentDictionary<long, TaskCompletionSource<Effect.Fetch>> _asked = new();
    private readonly SemaphoreSlim _asks = new(options.TransferSlots * AsksPerSlot);
    private long _numbers;

    /// <summary>Completes a query with the core's offers, best first.</summary>
    internal void OnOffers(Effect.Fetch answer)
    {
        if (_asked.TryRemove(answer.Number, out TaskCompletionSource<Effect.Fetch>? asked))
        {
            asked.TrySetResult(answer);
        }
    }

    /// <summary>Acquires a query slot; disposing of the result releases it.</summary>
    internal async ValueTask<IDisposable> EnterAsync(CancellationToken cancellationToken)
    {
        await _asks.WaitAsync(cancellationToken);
        return new Turn(_asks);
    }

    /// <summary>The offers for some content; none if the query times out.</summary>
    internal async Task<Effect.Fetch> AskAsync(DataNeed need, CancellationToken cancellationToken)
    {
        long number = Interlocked.Increment(ref _numbers);
        TaskCompletionSource<Effect.Fetch> answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _asked[number] = answer;
        Log.Asking(logger, need);
        try
        {
            await mailbox.PostAsync(
                new AgentInput.DataWanted(need with { Number = number }), cancellationToken);
            return await answer.Task.WaitAsync(options.OfferTimeout, time, cancellationToken);
        }
        catch (TimeoutException)
        {
            return new Effect.Fetch(number, []);
        }
        finally
        {
            _asked.TryRemove(number, out _);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _asks.Dispose();

    /// <summary>Releases a query slot on disposal.</summary>
    private sealed class Turn(SemaphoreSlim asks) : IDisposable
    {
        public void Dispose() => asks.Release();
    }
}
