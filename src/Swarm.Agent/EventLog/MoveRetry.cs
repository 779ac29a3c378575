using Polly;
using Polly.Retry;

namespace Swarm.Agent.EventLog;

/// <summary>Repeats a write that fails while the log moves to its first replicas, as it may at any time.</summary>
internal sealed class MoveRetry(Func<bool> isMoving, TimeProvider time)
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(45);

    /// <exception cref="SwarmException">The write failed for another reason, or the move takes too long.</exception>
    internal ValueTask<T> RunAsync<T>(Func<Task<T>> write, CancellationToken cancellationToken)
    {
        (long began, bool hasMoved) = (time.GetTimestamp(), isMoving());
        return new ResiliencePipelineBuilder { TimeProvider = time }
            .AddRetry(new RetryStrategyOptions
            {
                ShouldHandle = new PredicateBuilder().Handle<SwarmException>(failure =>
                    failure.Code is ErrorCode.PoolFull or ErrorCode.BrokerUnavailable
                    && (hasMoved |= isMoving()) && time.GetElapsedTime(began) < s_limit),
                Delay = TimeSpan.FromMilliseconds(500),
                MaxRetryAttempts = int.MaxValue,
            })
            .Build()
            .ExecuteAsync(async _ => await write(), cancellationToken);
    }
}
