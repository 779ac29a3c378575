using Official = NATS.Client.Core;

namespace Swarm.Nats.Adapters;

/// <summary>Starts calls to the official client in the order in which they were made, while it is connected.</summary>
/// <remarks>
/// While it is disconnected the client makes callers wait, and resumes them in any order. This API promises order, a
/// buffer for publishes, and that a request fails when its connection is lost.
/// </remarks>
internal sealed class Outbox(NatsOpts opts) : IAsyncDisposable
{
    // The estimated size of a message apart from its subject and body.
    private const int OverheadBytes = 48;

    private readonly SemaphoreSlim _order = new(1);
    private readonly CancellationTokenSource _closed = new();
    private volatile Session _session = new();
    private Task _lastPosted = Task.CompletedTask;
    private long _waitingBytes;

    /// <summary>Completes when the current or next connection is open.</summary>
    internal Task Opened => _session.Opened.Task;

    internal long WaitingBytes => Interlocked.Read(ref _waitingBytes);

    /// <summary>Whether a call made now would start at once.</summary>
    internal bool IsIdle => Opened.IsCompleted && _order.CurrentCount > 0;

    internal void OnOpened() => _session.Opened.TrySetResult();

    internal Task OnDisconnectedAsync()
    {
        Session ended = _session;
        _session = new Session();
        return ended.Lost.CancelAsync();
    }

    /// <summary>Publishes a message. If it fits in the buffer, the caller does not wait for the write.</summary>
    internal ValueTask PublishAsync(Func<CancellationToken, ValueTask> write, int sizeBytes, CancellationToken ct)
    {
        bool isIdle = IsIdle;
        sizeBytes += OverheadBytes;
        long waiting = Interlocked.Add(ref _waitingBytes, sizeBytes);
        if (isIdle || (waiting > opts.WriterBufferSizeBytes && waiting > sizeBytes))
        {
            return WriteAsync(write, sizeBytes, ct);
        }

        _lastPosted = WriteQuietlyAsync(write, sizeBytes);
        return ValueTask.CompletedTask;
    }

    /// <summary>Sends a command without waiting for it.</summary>
    internal void Post(Func<CancellationToken, ValueTask> write) =>
        _lastPosted = WriteQuietlyAsync(write, sizeBytes: 0);

    /// <summary>Sends a request and waits for its reply.</summary>
    /// <exception cref="NatsException">There was no reply in time, no responder, or no connection any more.</exception>
    internal async ValueTask<T> RequestAsync<T>(
        Func<CancellationToken, ValueTask<T>> request, TimeSpan timeout, CancellationToken ct)
    {
        Session session = _session;
        using var late = new CancellationTokenSource(timeout, opts.TimeProvider);
        using var any =
            CancellationTokenSource.CreateLinkedTokenSource(late.Token, session.Lost.Token, _closed.Token, ct);
        try
        {
            ValueTask<T> reply;
            await _order.WaitAsync(any.Token).ConfigureAwait(false);
            try
            {
                await session.Opened.Task.WaitAsync(any.Token).ConfigureAwait(false);
                reply = request(any.Token);
            }
            finally
            {
                _order.Release();
            }

            return await reply.ConfigureAwait(false);
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            ct.ThrowIfCancellationRequested();
            throw late.IsCancellationRequested
                ? new NatsNoReplyException(timeout)
                : new NatsConnectionLostException(_closed.IsCancellationRequested ? "it was closed" : "it broke");
        }
        catch (Official.NatsException e)
        {
            throw e switch
            {
                Official.NatsNoRespondersException => new NatsNoRespondersException(),
                Official.NatsTimeoutException => new NatsNoReplyException(Official.NatsOpts.Default.CommandTimeout),
                _ => new NatsException(e.Message, e),
            };
        }
    }

    /// <summary>
    /// Fails all pending calls. The semaphore and the token stay usable for calls that are finishing.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        await _closed.CancelAsync().ConfigureAwait(false);
        await _lastPosted.ConfigureAwait(false);
    }

    private async Task WriteQuietlyAsync(Func<CancellationToken, ValueTask> write, int sizeBytes)
    {
        try
        {
            await WriteAsync(write, sizeBytes, CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception e) when (e is NatsException or ObjectDisposedException)
        {
            // Delivery is at most once, and the caller has gone on.
        }
    }

    private async ValueTask WriteAsync(Func<CancellationToken, ValueTask> write, int sizeBytes, CancellationToken ct)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(_closed.Token, ct);
        try
        {
            await _order.WaitAsync(either.Token).ConfigureAwait(false);
            try
            {
                while (!await TryWriteAsync(write, either.Token).ConfigureAwait(false))
                {
                    either.Token.ThrowIfCancellationRequested();
                }
            }
            finally
            {
                _order.Release();
            }
        }
        catch (OperationCanceledException)
        {
            ct.ThrowIfCancellationRequested();
            throw new ObjectDisposedException(nameof(NatsConnection));
        }
        catch (Official.NatsException e)
        {
            throw new NatsException(e.Message, e);
        }
        finally
        {
            Interlocked.Add(ref _waitingBytes, -sizeBytes);
        }
    }

    // False if the client timed out waiting for a connection or for buffer space before it wrote anything.
    private async ValueTask<bool> TryWriteAsync(Func<CancellationToken, ValueTask> write, CancellationToken ct)
    {
        try
        {
            await Opened.WaitAsync(ct).ConfigureAwait(false);
            await write(ct).ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (e is OperationCanceledException or Official.NatsTimeoutException)
        {
            return false;
        }
    }

    /// <summary>One connection to a server, from the loss of the previous one until its own.</summary>
    private sealed class Session
    {
        internal TaskCompletionSource Opened { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal CancellationTokenSource Lost { get; } = new();
    }
}
