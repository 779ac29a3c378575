using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Peers.Routing;

/// <summary>
/// A connection that the web server has accepted, as a stream that other code may own. The server reuses its buffers
/// when the handler returns, so the handler must wait for <see cref="Released"/>. Canceling an operation closes it.
/// </summary>
internal sealed class AcceptedStream : DuplexStream
{
    private readonly Lock _gate = new();
    private readonly Stream _input;
    private readonly Stream _output;
    private readonly CancellationTokenSource _closing = new();
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _users = 1;
    private bool _isClosed;

    /// <param name="usesPipes">
    /// Whether to go through the server's pipes, which carry the lab's latency but yield only 4 KiB at a time.
    /// </param>
    internal AcceptedStream(ConnectionContext connection, bool usesPipes)
    {
        Stream? secured = usesPipes ? null : connection.Features.Get<ISslStreamFeature>()?.SslStream;
        _input = secured ?? connection.Transport.Input.AsStream(leaveOpen: true);
        _output = secured ?? connection.Transport.Output.AsStream(leaveOpen: true);
        Socket = connection.Features.Get<IConnectionSocketFeature>()?.Socket;
    }

    internal Socket? Socket { get; }

    /// <summary>Completes when the stream is closed and no operation is pending.</summary>
    internal Task Released => _released.Task;

    /// <inheritdoc/>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        using CancellationTokenRegistration canceled = Enter(cancellationToken);
        try
        {
            return await _input.ReadAsync(buffer, _closing.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw Closed();
        }
        finally
        {
            Leave();
        }
    }

    /// <inheritdoc/>
    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        using CancellationTokenRegistration canceled = Enter(cancellationToken);
        try
        {
            await _output.WriteAsync(buffer, _closing.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw Closed();
        }
        finally
        {
            Leave();
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (!Interlocked.Exchange(ref _isClosed, true))
        {
            _closing.Cancel();
            Leave();
        }

        base.Dispose(disposing);
    }

    private static IOException Closed() => new("the connection was closed");

    private CancellationTokenRegistration Enter(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            _users = _users > 0 ? _users + 1 : throw Closed();
        }

        return cancellationToken.UnsafeRegister(static stream => ((Stream)stream!).Dispose(), this);
    }

    private void Leave()
    {
        lock (_gate)
        {
            if (--_users == 0)
            {
                _closing.Dispose();
                _released.SetResult();
            }
        }
    }
}
