using Swarm.Agent.Control.Administration;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;

namespace Swarm.Agent.Hosting;

/// <summary>Decides when the agent ends: on a signal, on request, or when a supervised task ends.</summary>
internal sealed class AgentLifetime(TimeProvider time) : ITaskSupervisor, IDisposable
{
    private const string InterruptedReason = "interrupted";

    private readonly TaskCompletionSource<string> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _interrupted = new();
    private readonly CancellationTokenSource _restarting = new();
    private readonly TaskSet _watchers = new();
    private ShutdownRequest? _request;
    private int _holds;

    /// <summary>The timestamp at which the agent began to start.</summary>
    internal long StartedAt { get; } = time.GetTimestamp();

    /// <summary>Completes with the reason for stopping, or faults with the failure that ends the agent.</summary>
    internal Task<string> Ended => _ended.Task;

    /// <summary>Canceled when the process receives a termination signal.</summary>
    internal CancellationToken Interrupted => _interrupted.Token;

    /// <summary>Canceled by <c>swarm agent restart</c>.</summary>
    internal CancellationToken Restarting => _restarting.Token;

    /// <summary>The first request from <c>swarm agent stop</c>, or null.</summary>
    internal ShutdownRequest? Request => Volatile.Read(ref _request);

    /// <summary>Whether attempts were left to the next process, so that the host must not be stopped.</summary>
    internal bool HasLeftWork { get; set; }

    /// <inheritdoc/>
    public void Dispose()
    {
        _interrupted.Dispose();
        _restarting.Dispose();
    }

    internal void RequestRestart()
    {
        _restarting.Cancel();
        _ended.TrySetResult("it was told to stop during a restart");
    }

    internal void Interrupt()
    {
        _interrupted.Cancel();
        _ended.TrySetResult(InterruptedReason);
    }

    internal void RequestStop(ShutdownRequest request)
    {
        Interlocked.CompareExchange(ref _request, request, null);
        _ended.TrySetResult("requested by 'swarm agent stop'");
    }

    /// <summary>Ends the agent when a task that should run forever ends.</summary>
    internal void Supervise(Task task) => EndAfter(task, () => Task.FromResult(InterruptedReason));

    /// <inheritdoc/>
    public void SuperviseUntilCanceled(Task task) => _watchers.Start(async () =>
    {
        await task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (task.Exception is { } failure)
        {
            _ended.TrySetException(failure.InnerExceptions);
        }
    });

    /// <summary>Keeps the process alive, whatever fails meanwhile, until the result is disposed.</summary>
    internal IDisposable DelayExit()
    {
        Interlocked.Increment(ref _holds);
        return new Hold(this);
    }

    /// <summary>Waits for every <see cref="DelayExit"/>, and a moment more for its reply to be sent.</summary>
    internal async Task WhenExitAllowedAsync()
    {
        for (bool wasHeld = Volatile.Read(ref _holds) > 0; wasHeld;)
        {
            wasHeld = Volatile.Read(ref _holds) > 0;
            await Task.Delay(TimeSpan.FromMilliseconds(500), time);
        }
    }

    /// <summary>Stops the agent when the task yields a reason.</summary>
    internal void StopWhen(Task<string> reason) => EndAfter(reason, () => reason);

    /// <summary>Ends the agent as crashed when the task yields an unexpected exception.</summary>
    internal void CrashWhen(Task<Exception> failure) =>
        EndAfter(failure, async () => throw new InvariantViolationException((await failure).ToString()));

    private void EndAfter(Task task, Func<Task<string>> getReason) => _watchers.Start(async () =>
    {
        async Task<string> OutcomeAsync()
        {
            await task;
            return await getReason();
        }

        Task<string> outcome = OutcomeAsync();
        await ((Task)outcome).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ended.TrySetFromTask(outcome);
    });

    private sealed class Hold(AgentLifetime lifetime) : IDisposable
    {
        public void Dispose() => Interlocked.Decrement(ref lifetime._holds);
    }
}
