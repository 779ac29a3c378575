using Swarm.Agent.Platform;
using Swarm.Agent.Workers.Transport;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Node;

/// <summary>A worker's time with one process of its agent. Its programs end with it.</summary>
/// <param name="timeout">The agent's timeout.</param>
/// <param name="closing">Aborts the connection's calls.</param>
internal sealed class NodeSession(
    NodeContext node,
    Link.LinkClient agent,
    MessagePipe<ToWorker, FromWorker> pipe,
    TimeSpan timeout,
    CancellationTokenSource closing)
{
    private static readonly TimeSpan s_leavingPoll = TimeSpan.FromMilliseconds(200);

    private readonly TaskSet _attempts = new();

    /// <returns>Why the agent has dismissed the worker; null if the connection has ended otherwise.</returns>
    internal async Task<string?> RunAsync()
    {
        Task beating = BeatAsync(closing.Token);
        ToWorker? message;
        do
        {
            // It stops its programs before the agent lets them run elsewhere.
            closing.CancelAfter(timeout * 2 / 3);
            message = await pipe.ReadAsync();
            if (message is { Ticket: { Length: > 0 } ticket })
            {
                _attempts.Start(() => NodeAttempt.RunAsync(node, agent, ticket, closing.Token));
            }
        }
        while (message is { Dismissal.Length: 0 } && !_attempts.Failed.IsCompleted);

        await closing.CancelAsync();
        await beating.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _attempts.WhenAllAsync();
        return _attempts.Failed.IsCompleted
            ? throw new InvalidOperationException("the worker has failed unexpectedly", await _attempts.Failed)
            : message?.Dismissal;
    }

    private async Task BeatAsync(CancellationToken closed)
    {
        TimeProvider time = node.Runner.Time;
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(closed, node.Leaving);
        while (!either.IsCancellationRequested)
        {
            await Task.Delay(timeout / 6, time, either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await pipe.SendAsync(new FromWorker());
        }

        // Its attempts still deliver their checkpoints and finished outputs.
        do
        {
            closed.ThrowIfCancellationRequested();
            await pipe.SendAsync(new FromWorker { Leaving = node.WhyLeaving() });
            await Task.Delay(s_leavingPoll, time, closed);
        }
        while (_attempts.Count > 0);
        await closing.CancelAsync();
    }
}
