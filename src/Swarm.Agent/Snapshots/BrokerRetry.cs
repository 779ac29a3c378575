using Polly;
using Polly.Retry;
using Swarm.Agent.EventLog.Connection;

namespace Swarm.Agent.Snapshots;

/// <summary>Repeats a request to the broker for as long as the broker is unavailable.</summary>
internal static class BrokerRetry
{
    /// <exception cref="SwarmException">The broker refused it.</exception>
    internal static ValueTask<T> UntilAnsweredAsync<T>(
        Func<CancellationToken, Task<T>> request, TimeProvider time, CancellationToken cancellationToken) =>
        new ResiliencePipelineBuilder { TimeProvider = time }
            .AddRetry(new RetryStrategyOptions
            {
                ShouldHandle = new PredicateBuilder()
                    .Handle<SwarmException>(failure => failure.Code == ErrorCode.BrokerUnavailable),
                Delay = TimeSpan.FromMilliseconds(200),
                MaxRetryAttempts = int.MaxValue,
            })
            .Build()
            .ExecuteAsync(
                async token => await BrokerErrors.ExplainAsync("a snapshot cannot be read", request(token)),
                cancellationToken);
}
