using Grpc.Core;
using Swarm.Protocol.Rpc;
using Swarm.Protocol.V1;
using ControlClient = Swarm.Protocol.V1.Control.ControlClient;

namespace Swarm.Sdk.Wire;

/// <summary>
/// Finds out when a client should leave its agent because that is cut off from the log and another is not. Such an
/// agent still answers, but from an old state. Thread-safe.
/// </summary>
internal sealed class LogReachCheck(int count, Func<int, ControlClient> agentAt)
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private (int Agent, long Began, Task<int?> Result)? _last;

    /// <summary>How long a result holds, on the real clock like the deadlines of calls.</summary>
    internal TimeSpan Interval { get; set; } = TimeSpan.FromSeconds(15);

    /// <summary>The agent to use instead; null to stay. Concurrent and frequent callers share one check.</summary>
    internal Task<int?> FindBetterAsync(int used) => FindBetterAsync(used, Interval);

    /// <summary>Whether a refusal may be due to the agent's being cut off, so that another should be asked.</summary>
    internal async Task<bool> DoubtsAsync(int used, RpcException failure, CancellationToken cancellationToken) =>
        !RpcErrors.IsUnreachable(failure)
        && await FindBetterAsync(used, TimeSpan.Zero).WaitAsync(cancellationToken).ConfigureAwait(false) is not null;

    /// <summary>Waits for an answer, which an agent that is cut off may never give.</summary>
    /// <exception cref="CutOffException">Another agent should be asked. The caller ends the call.</exception>
    internal async Task<T> WaitAsync<T>(int used, Task<T> answer)
    {
        while (!await EndsWithinAsync(answer, Interval).ConfigureAwait(false))
        {
            Task<int?> check = FindBetterAsync(used);
            if (await Task.WhenAny(answer, check).ConfigureAwait(false) == check
                && await check.ConfigureAwait(false) is not null)
            {
                throw new CutOffException();
            }
        }

        return await answer.ConfigureAwait(false);
    }

    private static async Task<bool> EndsWithinAsync(Task task, TimeSpan limit)
    {
        await task.WaitAsync(limit, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }

    private Task<int?> FindBetterAsync(int used, TimeSpan maxAge)
    {
        lock (_gate)
        {
            if (_last is not { } last || last.Agent != used
                || (last.Result.IsCompleted && TimeProvider.System.GetElapsedTime(last.Began) >= maxAge))
            {
                _last = last = (used, TimeProvider.System.GetTimestamp(), AskAsync(used));
            }

            return last.Result;
        }
    }

    private async Task<int?> AskAsync(int used)
    {
        if (await ReachesLogAsync(used, ifRefused: true).ConfigureAwait(false) is not null)
        {
            return null;
        }

        Task<int?>[] others =
            [.. Enumerable.Range(0, count).Except([used]).Select(other => ReachesLogAsync(other, ifRefused: false))];
        await foreach (Task<int?> answer in Task.WhenEach(others).ConfigureAwait(false))
        {
            if (await answer.ConfigureAwait(false) is { } other)
            {
                return other;
            }
        }

        return null;
    }

    // Null if it does not. If the agent in use refuses the question, it gives its reason on the real call.
    private async Task<int?> ReachesLogAsync(int agent, bool ifRefused)
    {
        try
        {
            using AsyncUnaryCall<PoolStatusReply> call =
                agentAt(agent).PoolStatusAsync(new(), deadline: AgentChannel.DeadlineIn(s_timeout));
            return (await call.ResponseAsync.ConfigureAwait(false)).IsAvailable ? agent : null;
        }
        catch (RpcException failure)
        {
            return ifRefused && !RpcErrors.IsUnreachable(failure) ? agent : null;
        }
        catch (ObjectDisposedException)
        {
            return null;
        }
    }
}
