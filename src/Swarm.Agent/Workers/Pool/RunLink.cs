using Swarm.Agent.Execution.Executors;
using Swarm.Agent.Programs;
using Swarm.Agent.Workers.Transport;
using Swarm.Core.Messages;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Pool;

/// <summary>The calls for one run. When one is cut, it waits for the worker and repeats the work on the next.</summary>
internal sealed class RunLink(
    WorkerPool pool, WorkerRun run, RunOrder order, OutputReceiver outputs, IWorkerLease.IHolder holder)
    : IAsyncDisposable
{
    // Calls that keep breaking on a healthy connection have another cause, such as a message that is too large.
    private const int MaxCallsPerConnection = 5;

    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _givenUp = new();
    private Task<AttemptCall>? _opening;
    private AttemptCall? _call;
    private int _calls;
    private bool _wasAnswered = order.IsAdopted;

    /// <summary>Does some work that the worker lets it repeat, on as many calls as that takes.</summary>
    /// <exception cref="SwarmException">The attempt has failed on the worker, or the worker is lost.</exception>
    internal async Task<T> CallAsync<T>(Func<AttemptCall, Task<T>> work, CancellationToken cancellationToken)
    {
        for (Task<AttemptCall> opening = After(null); ; opening = After(opening))
        {
            AttemptCall call = await opening.WaitAsync(cancellationToken);
            try
            {
                T result = await work(call);
                _wasAnswered = true;
                return result;
            }
            catch (SwarmException) when (MayRepeat(call))
            {
                // The next call continues it.
            }
        }
    }

    /// <inheritdoc cref="CallAsync{T}"/>
    internal Task CallAsync(Func<AttemptCall, Task> work, CancellationToken cancellationToken) => CallAsync(
        async call =>
        {
            await work(call);
            return true;
        },
        cancellationToken);

    /// <summary>Makes the current call the last. Work that needs another is canceled.</summary>
    internal Task StopWaitingAsync() => _givenUp.CancelAsync();

    public async ValueTask DisposeAsync()
    {
        await StopWaitingAsync();
        await (_opening ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await CloseAsync();
        _givenUp.Dispose();
    }

    private bool MayRepeat(AttemptCall call) =>
        call.IsCut && _calls < MaxCallsPerConnection && !_givenUp.IsCancellationRequested;

    private Task<AttemptCall> After(Task<AttemptCall>? cut)
    {
        lock (_gate)
        {
            return _opening == cut ? _opening = OpenAsync(_givenUp.Token) : _opening!;
        }
    }

    private ValueTask CloseAsync() => Interlocked.Exchange(ref _call, null)?.DisposeAsync() ?? default;

    private async Task<AttemptCall> OpenAsync(CancellationToken givenUp)
    {
        while (true)
        {
            WorkerSession? last = _call?.Session;
            int broken = _call?.FullDisk is null ? 1 : 0;
            await CloseAsync();

            // A call can notice the end of its connection before the session does.
            await (last is null ? Task.CompletedTask : Task.Delay(s_pause, pool.Time, last.Closed))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            WorkerSession session =
                await new WorkerWait(pool, run, outputs.Workspace, holder, _wasAnswered).RunAsync(givenUp);
            _calls = session == last ? _calls + broken : 1;
            AttemptCall call = _call = new AttemptCall(session, outputs);
            try
            {
                Begin begin = LinkCodec.Write(RequiredIsolation.ForWorker(order));
                begin.IsResumed = _wasAnswered;
                await call.OpenAsync(run.Place.Run, pool.Options.Workers.Timeout, givenUp);
                await call.SendAsync(new Order { Begin = begin });
                return call;
            }
            catch (SwarmException) when (MayRepeat(call))
            {
                // This connection was lost too.
            }
        }
    }
}
