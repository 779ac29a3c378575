using Polly;
using Polly.Retry;

namespace Swarm.Agent.EventLog;

/// <summary>
/// Repeats the writes of an upload for as long as a submission would wait: while the broker does not answer, as in an
/// election, or is closed because the log moves to its first replicas.
/// </summary>
internal sealed class UploadRetry(Func<bool> isMoving, TimeProvider time)
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(45);

    /// <exception cref="SwarmException">The write failed for another reason, or the wait is too long.</exception>
    internal ValueTask<T> RunAsync<T>(Func<Task<T>> write, CancellationToken cancellationToken)
    {
        (long began, bool hasMoved) = (time.GetTimestamp(), isMoving());
        return new ResiliencePipelineBuilder { TimeProvider = time }
            .AddRetry(new RetryStrategyOptions
            {
                ShouldHandle = new PredicateBuilder().Handle<SwarmException>(failure =>
                {
                    hasMoved |= isMoving();
                    return time.GetElapsedTime(began) < s_limit
                        && (failure.Code, hasMoved) is (ErrorCode.BrokerUnavailable, _) or (ErrorCode.PoolFull, true);
                }),
                Delay = TimeSpan.FromMilliseconds(500),
                MaxRetryAttempts = int.MaxValue,
            })
            .Build()
            .ExecuteAsync(async _ => await write(), cancellationToken);
    }
}
