using Polly;
using Polly.Retry;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Peers.Enrolment;

/// <summary>
/// Tries a swarm's seed agents, or its broker, in turn. It retries transient failures for 15 s, and longer if this
/// host or a seed is slow.
/// </summary>
internal static class SeedRetry
{
    // Rounds that time out would use up the 15 s after few attempts.
    private const int MinRounds = 4;

    private static readonly TimeSpan s_slowTimeout = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);

    // A round costs TLS handshakes. At a fixed short pause they alone would starve a busy host, and extend the timeout.
    private static readonly TimeSpan s_maxPause = TimeSpan.FromSeconds(2);

    /// <summary>Calls <paramref name="ask"/> for each seed until one succeeds.</summary>
    /// <exception cref="SwarmException">A member refuses, no seed is a member, or none responds in time.</exception>
    internal static async Task<T> TryAsync<T>(
        IReadOnlyList<string> seeds, Func<string, Task<T>> ask, TimeProvider time, CancellationToken cancellationToken,
        TimeSpan? timeout = null)
    {
        long began = time.GetTimestamp();
        using LoadAwareTimeout limit = new(timeout ?? s_timeout, time, Environment.ProcessId);
        bool MayRetry(int failed) => !limit.Token.IsCancellationRequested
            || (failed < MinRounds && time.GetElapsedTime(began) < s_slowTimeout);
        ResiliencePipeline rounds = new ResiliencePipelineBuilder { TimeProvider = time }
            .AddRetry(new RetryStrategyOptions
            {
                ShouldHandle = round => new(round.Outcome.Exception is SwarmException refusal
                    && SeedRound.IsTransient(refusal) && MayRetry(round.AttemptNumber + 1)),
                MaxRetryAttempts = int.MaxValue,
                Delay = s_pause,
                BackoffType = DelayBackoffType.Linear,
                MaxDelay = s_maxPause,
            })
            .Build();
        try
        {
            return await rounds.ExecuteAsync(async _ => await SeedRound.AskAsync(seeds, ask), cancellationToken);
        }
        catch (RejectedServerException rejected)
        {
            throw new SwarmException(
                rejected.Code,
                $"{rejected.Message}; or, if that is not a member's address, name one with --join",
                rejected);
        }
        catch (SwarmException refusal) when (refusal.Code == ErrorCode.BrokerUnavailable)
        {
            // A remote broker may come back, unlike one that this host cannot start, so report it as unreachable.
            throw new SwarmException(ErrorCode.PeerUnreachable, refusal.Message, refusal);
        }
    }
}
