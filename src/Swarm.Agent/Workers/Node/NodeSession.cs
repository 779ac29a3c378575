using Swarm.Agent.Platform;
using Swarm.Agent.Workers.Transport;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Node;

/// <summary>One connection of a worker to its agent.</summary>
/// <param name="timeout">The agent's timeout.</param>
/// <param name="closing">Aborts the connection's calls.</param>
internal sealed class NodeSession(
    NodeContext node,
    NodeRuns runs,
    Link.LinkClient agent,
    MessagePipe<ToWorker, FromWorker> pipe,
    TimeSpan timeout,
    CancellationTokenSource closing)
{
    private static readonly TimeSpan s_leavingPoll = TimeSpan.FromMilliseconds(200);

    private readonly TaskSet _calls = new();

    /// <returns>Why the agent has dismissed the worker; null if the connection has ended otherwise.</returns>
    internal async Task<string?> RunAsync()
    {
        Task beating = BeatAsync(closing.Token);
        ToWorker? message;
        do
        {
            // It dials again before the agent counts it as unreachable.
            closing.CancelAfter(timeout * 2 / 3);
            message = await pipe.ReadAsync();
            if (message is { HasTicket: true })
            {
                Task call = runs.CallAsync(message, node, agent, closing.Token);
                _calls.Start(() => call);
            }
            else if (message is { HasEndedRun: true })
            {
                runs.End(message.EndedRun);
            }
        }
        while (message is { HasDismissal: false, Closing: false } && !_calls.Failed.IsCompleted);

        await closing.CancelAsync();
        await beating.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _calls.WhenAllAsync();
        return _calls.Failed.IsCompleted
            ? throw new InvalidOperationException("the worker has failed unexpectedly", await _calls.Failed)
            : message is { HasDismissal: true } ? message.Dismissal : null;
    }

    private async Task BeatAsync(CancellationToken closed)
    {
        RunningClock time = node.Clock;
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(closed, node.Leaving);
        while (!either.IsCancellationRequested)
        {
            await Task.Delay(timeout / 6, time, either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await pipe.SendAsync(new FromWorker { SuspendedMicros = time.SuspendedMicros });
        }

        // Its attempts still deliver their checkpoints and finished outputs.
        do
        {
            closed.ThrowIfCancellationRequested();
            SwarmException why = node.WhyLeaving();
            await pipe.SendAsync(new FromWorker { Leaving = why.Message, Cause = (int)why.Facts.Cause });
            await Task.Delay(s_leavingPoll, time, closed);
        }
        while (_calls.Count > 0);
        await closing.CancelAsync();
    }
}
