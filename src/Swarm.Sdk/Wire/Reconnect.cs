using System.Runtime.ExceptionServices;
using Polly;
using Polly.Retry;

namespace Swarm.Sdk.Wire;

/// <summary>
/// Retries the reads of one stream with exponential backoff, from 100 ms to 3 s. It waits for an agent as long as the
/// stream has lasted, from two minutes to three days.
/// </summary>
internal sealed class Reconnect(TimeProvider time, long? began = null)
{
    private static readonly TimeSpan s_firstDelay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_longestDelay = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan s_maxLimit = TimeSpan.FromDays(3);

    // Longer than a connection takes to fail, and than its pings take to find a dead agent.
    private static readonly TimeSpan s_contactTime = TimeSpan.FromSeconds(30);

    private readonly long _began = began ?? time.GetTimestamp();
    private long _lostAt;

    /// <summary>The shortest wait for an agent.</summary>
    internal static TimeSpan MinLimit => TimeSpan.FromMinutes(2);

    /// <summary>Whether an agent runs this process, and ends it if it is no longer wanted.</summary>
    internal static bool IsSupervised { get; set; }

    /// <summary>How long the current outage may last.</summary>
    internal TimeSpan Limit => IsSupervised ? s_maxLimit
        : new(Math.Clamp(time.GetElapsedTime(_began, _lostAt).Ticks, MinLimit.Ticks, s_maxLimit.Ticks));

    /// <summary>Begins the wait anew, because there is progress, or reason to expect it.</summary>
    internal void Restart() => _lostAt = time.GetTimestamp();

    /// <summary>Reads from a stream. One that was open for a while has ended an outage, even without data.</summary>
    internal async ValueTask<bool> MoveNextAsync<T>(IAsyncEnumerator<T> stream)
    {
        long start = time.GetTimestamp();
        try
        {
            return await stream.MoveNextAsync().ConfigureAwait(false);
        }
        finally
        {
            _lostAt = time.GetElapsedTime(start) > s_contactTime ? time.GetTimestamp() : _lostAt;
        }
    }

    /// <summary>Returns the first result, or throws the failure that is not transient or comes too late.</summary>
    internal async Task<T> RunAsync<T>(
        Func<CancellationToken, Task<T>> attempt,
        Func<Exception, bool> isTransient,
        CancellationToken cancellationToken)
    {
        // The first attempt runs outside the pipeline, so a command that meets no failure never loads Polly.
        try
        {
            return await attempt(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure) when (isTransient(failure))
        {
            return await RetryAsync(failure, attempt, isTransient, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<T> RetryAsync<T>(
        Exception? firstFailure,
        Func<CancellationToken, Task<T>> attempt,
        Func<Exception, bool> isTransient,
        CancellationToken cancellationToken)
    {
        _lostAt = time.GetTimestamp();
        ResiliencePipeline pipeline = new ResiliencePipelineBuilder { TimeProvider = time }
            .AddRetry(new RetryStrategyOptions
            {
                ShouldHandle = new PredicateBuilder().Handle<Exception>(
                    failure => isTransient(failure) && time.GetElapsedTime(_lostAt) <= Limit),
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
