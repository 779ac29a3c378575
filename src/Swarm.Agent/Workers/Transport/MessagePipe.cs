using Grpc.Core;

namespace Swarm.Agent.Workers.Transport;

/// <summary>One side of a duplex call, with one reader and any number of writers.</summary>
internal sealed class MessagePipe<TIn, TOut> : IAsyncDisposable
    where TIn : class
{
    private readonly IAsyncStreamReader<TIn> _reader;
    private readonly IAsyncStreamWriter<TOut> _writer;
    private readonly CancellationToken _closed;
    private readonly SemaphoreSlim _turn = new(1);
    private bool _isDisposed;

    /// <param name="closed">Aborts the call. A single write cannot be canceled without that.</param>
    internal MessagePipe(IAsyncStreamReader<TIn> reader, IAsyncStreamWriter<TOut> writer, CancellationToken closed) =>
        (_reader, _writer, _closed) = (reader, writer, closed);

    /// <summary>The status with which the call has failed, if it has.</summary>
    internal Status? Failure { get; private set; }

    /// <summary>The next message; null when the call has ended in any way.</summary>
    internal async ValueTask<TIn?> ReadAsync()
    {
        try
        {
            return await _reader.MoveNext(_closed) ? _reader.Current : null;
        }
        catch (Exception broken) when (IsOfConnection(broken))
        {
            Failure = (broken as RpcException)?.Status;
            return null;
        }
    }

    /// <exception cref="OperationCanceledException">The call has ended.</exception>
    internal async Task SendAsync(TOut message)
    {
        if (!await TrySendAsync(message))
        {
            throw new OperationCanceledException();
        }
    }

    /// <returns>False if the call has ended, which the reader finds out too.</returns>
    internal async Task<bool> TrySendAsync(TOut message)
    {
        await _turn.WaitAsync(CancellationToken.None);
        try
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            await _writer.WriteAsync(message, _closed);
            return true;
        }
        catch (Exception broken) when (IsOfConnection(broken))
        {
            return false;
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Waits for a write in progress, because the server reuses the stream for another call.</summary>
    public async ValueTask DisposeAsync()
    {
        await _turn.WaitAsync(CancellationToken.None);
        _isDisposed = true;
        _turn.Release();
    }

    private static bool IsOfConnection(Exception failure) =>
        failure is RpcException or IOException or OperationCanceledException or InvalidOperationException;
}
