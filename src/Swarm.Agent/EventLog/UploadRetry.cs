using Polly;
using Polly.Retry;
using Swarm.Agent.EventLog.Connection;

namespace Swarm.Agent.EventLog;

/// <summary>
/// Repeats the writes of an upload for as long as a submission would wait: while the broker does not answer, as in an
/// election, or is closed because the log moves to its first replicas.
/// </summary>
internal sealed class UploadRetry(Func<bool> isMoving, Func<bool> hasReplicas, TimeProvider time)
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(45);

    /// <exception cref="SwarmException">The write failed for another reason, or the wait is too long.</exception>
    internal async ValueTask<T> RunAsync<T>(Func<Task<T>> write, CancellationToken cancellationToken)
    {
        try
        {
            return await RepeatAsync(write, cancellationToken);
        }
        catch (SwarmException silent) when (silent.Code == ErrorCode.BrokerUnavailable)
        {
            string remedy = hasReplicas() ? BrokerErrors.MajorityRemedy : "see 'swarm pool status'";
            throw new SwarmException(
                silent.Code,
                "the upload was not stored, because this agent does not reach the log "
                + $"({(silent.InnerException ?? silent).Message}; {remedy}); it is safe to send it again",
                silent);
        }
    }

    private ValueTask<T> RepeatAsync<T>(Func<Task<T>> write, CancellationToken cancellationToken)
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
