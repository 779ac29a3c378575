using System.Collections.Concurrent;
using Grpc.Core;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Agent.Workers.Transport;
using Swarm.Protocol;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Pool;

/// <summary>
/// The agent's side of one call for an attempt: it matches answers to orders. Nothing from the worker has an effect
/// once the call has ended.
/// </summary>
internal sealed class AttemptCall : IWorkerCall, IAsyncDisposable
{
    private readonly Workspace _workspace;
    private readonly OutputReceiver _outputs;
    private readonly CancellationTokenSource _closing;
    private readonly CancellationToken _closed;
    private readonly ConcurrentDictionary<int, (Order Order, TaskCompletionSource<Report> Answer)> _asked = [];
    private readonly TaskCompletionSource<MessagePipe<Report, Order>> _pipe = NewSource<MessagePipe<Report, Order>>();
    private readonly TaskCompletionSource<bool> _served = NewSource<bool>();
    private SwarmException? _failure;
    private int _lastId;
    private bool _hasFailedToSend;

    internal AttemptCall(WorkerSession session, OutputReceiver outputs)
    {
        (Session, _workspace, _outputs) = (session, outputs.Workspace, outputs);
        _closing = CancellationTokenSource.CreateLinkedTokenSource(session.Closed);
        _closed = _closing.Token;
    }

    public WorkerSession Session { get; }

    /// <summary>The secret by which the worker's call finds this.</summary>
    internal string Ticket { get; } = Guid.NewGuid().ToString("N");

    /// <summary>Whether it has ended without a failure of the attempt, so that another call may go on.</summary>
    internal bool IsCut =>
        FullDisk is not null || (_failure is null && (_hasFailedToSend || _closed.IsCancellationRequested));

    /// <summary>The error that has ended it, if the agent had no space for the worker's files.</summary>
    internal IOException? FullDisk { get; private set; }

    /// <summary>Asks the worker to call, and waits for that.</summary>
    /// <param name="run">The run that it starts or continues; empty if that ends with the call.</param>
    /// <exception cref="SwarmException">It does not.</exception>
    internal async Task OpenAsync(string run, TimeSpan limit, CancellationToken cancellationToken)
    {
        _closing.CancelAfter(limit);
        Session.Calls[Ticket] = this;
        Session.Post(new ToWorker { Ticket = Ticket, Run = run });
        await WhileOpenAsync(_pipe.Task, cancellationToken);
        _closing.CancelAfter(Timeout.InfiniteTimeSpan);
    }

    public async Task ServeAsync(IAsyncStreamReader<Report> reports, IAsyncStreamWriter<Order> orders)
    {
        await using MessagePipe<Report, Order> pipe = new(reports, orders, _closed);
        if (!_pipe.TrySetResult(pipe))
        {
            return;
        }

        try
        {
            while (await pipe.ReadAsync() is { } report && Take(report))
            {
                // Each report has been taken.
            }
        }
        catch (Exception failure) when (failure is SwarmException or FormatException or IOException
            or UnauthorizedAccessException)
        {
            FullDisk = failure is IOException full && DiskFailure.IsFull(full) ? full : null;
            _failure = failure as SwarmException
                ?? (failure is IOException disk
                    ? DiskFailure.Of(disk, _workspace.Root) : new SwarmException(ErrorCode.JobLost, failure.Message));
        }
        finally
        {
            _outputs.OnCallEnded();
            await _closing.CancelAsync();
            _served.SetResult(true);
        }
    }

    /// <exception cref="SwarmException">The call has ended.</exception>
    internal async Task SendAsync(Order order)
    {
        if (!await (await _pipe.Task).TrySendAsync(order))
        {
            _hasFailedToSend = true;
            throw Failure;
        }
    }

    /// <summary>Gives an order its id, and sends it.</summary>
    /// <returns>Its answer, which is still to come.</returns>
    internal async Task<Task<Report>> PostAsync(Order order)
    {
        TaskCompletionSource<Report> answer = NewSource<Report>();
        _asked[order.Id = Interlocked.Increment(ref _lastId)] = (order, answer);
        await SendAsync(order);
        return answer.Task;
    }

    internal async Task<Report> AskAsync(Order order, CancellationToken cancellationToken) =>
        await WhileOpenAsync(await PostAsync(order), cancellationToken);

    /// <exception cref="SwarmException">The call has ended first.</exception>
    internal async Task<T> WhileOpenAsync<T>(Task<T> task, CancellationToken cancellationToken)
    {
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(_closed, cancellationToken);
        await ((Task)task).WaitAsync(either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        return task.IsCompleted ? await task : throw Failure;
    }

    public async ValueTask DisposeAsync()
    {
        Session.Calls.TryRemove(Ticket, out _);
        await _closing.CancelAsync();
        await (_pipe.TrySetCanceled() ? Task.CompletedTask : _served.Task);
        _closing.Dispose();
    }

    private SwarmException Failure =>
        _failure ?? new SwarmException(
            ErrorCode.JobLost,
            Session.Retirement
                ?? (Session.Closed.IsCancellationRequested ? "it did not answer" : "its connection has ended"))
        {
            Facts = Session.Departure,
        };

    private static TaskCompletionSource<T> NewSource<T>() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Returns whether more reports may follow.
    private bool Take(Report report)
    {
        switch (report.KindCase)
        {
            case Report.KindOneofCase.Failure:
                throw LinkCodec.Read(report.Failure);
            case Report.KindOneofCase.OutputLog:
                _outputs.AppendLog(_workspace.OutputLog, report.OutputLog);
                return true;
            case Report.KindOneofCase.ErrorLog:
                _outputs.AppendLog(_workspace.ErrorLog, report.ErrorLog);
                return true;
            case Report.KindOneofCase.Files when _asked.Any(one => one.Value.Order.Collect is not null):
                // The worker obeys in order, so the last collection waits for a periodic one.
                bool isLast = !_asked.Any(one => one.Value.Order.Collect is { IsLast: false });
                Array.ForEach([.. report.Files.All], piece => _outputs.Write(piece, isLast));
                return true;
            default:
                if (!_asked.TryRemove(report.Id, out (Order Order, TaskCompletionSource<Report> Answer) asked)
                    || !Answers(report, asked.Order))
                {
                    throw new FormatException("it sent a report that was not asked for");
                }

                Session.OnSuspended(report.SuspendedMicros);
                asked.Answer.SetResult(report);
                return asked.Order.Collect is not { IsLast: true };
        }
    }

    private bool Answers(Report report, Order order) => order.KindCase switch
    {
        Order.KindOneofCase.Entries or Order.KindOneofCase.Settle => report.Missing is not null,
        Order.KindOneofCase.Fingerprint => report.Fingerprint.Length == 2 * Digest.SizeBytes,
        Order.KindOneofCase.Start => report.Exit is not null,
        Order.KindOneofCase.Collect => report.Collected is { } end && !_outputs.IsInFile
            && ModelCodec.Decode(end.Usage) is not null,
        _ => report.KindCase == Report.KindOneofCase.None,
    };
}
