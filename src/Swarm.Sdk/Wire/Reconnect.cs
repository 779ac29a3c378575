using System.Runtime.ExceptionServices;
using Polly;
using Polly.Retry;

namespace Swarm.Sdk.Wire;

/// <summary>Retries a read from an agent with exponential backoff, from 100 ms to 3 s, for two minutes.</summary>
internal static class Reconnect
{
    private static readonly TimeSpan s_firstDelay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_longestDelay = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(2);

    /// <summary>Returns the first result, or throws the failure that is not transient or comes too late.</summary>
    internal static async Task<T> RunAsync<T>(
        Func<CancellationToken, Task<T>> attempt,
        Func<Exception, bool> isTransient,
        TimeProvider time,
        CancellationToken cancellationToken)
    {
        // The first attempt runs outside the pipeline, so a command that meets no failure never loads Polly.
        try
        {
            return await attempt(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure) when (isTransient(failure))
        {
            return await RetryAsync(failure, attempt, isTransient, time, cancellationToken).ConfigureAwait(false);
        }
    }

    private static async Task<T> RetryAsync<T>(
        Exception? firstFailure,
        Func<CancellationToken, Task<T>> attempt,
        Func<Exception, bool> isTransient,
        TimeProvider time,
        CancellationToken cancellationToken)
    {
        long began = time.GetTimestamp();
        ResiliencePipeline pipeline = new ResiliencePipelineBuilder { TimeProvider = time }
            .AddRetry(new RetryStrategyOptions
            {
                ShouldHandle = new PredicateBuilder().Handle<Exception>(
                    failure => isTransient(failure) && time.GetElapsedTime(began) <= s_limit),
                MaxRetryAttempts = int.MaxValue,
                BackoffType = DelayBackoffType.Exponential,
                Delay = s_firstDelay,
                MaxDelay = s_longestDelay,
            })
            .Build();
        return await pipeline.ExecuteAsync(
            async token =>
            {
                // The pipeline starts with the failure that has already happened, so that it waits before it retries.
                if (Interlocked.Exchange(ref firstFailure, null) is { } failure)
                {
                    ExceptionDispatchInfo.Throw(failure);
                }

                return await attempt(token).ConfigureAwait(false);
            },
            cancellationToken).ConfigureAwait(false);
    }
}
