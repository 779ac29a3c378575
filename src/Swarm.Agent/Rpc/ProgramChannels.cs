using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Platform;
using Swarm.Core.Messages;

namespace Swarm.Agent.Rpc;

/// <summary>
/// The sockets by which campaign programs that run at this agent reach its web server. Each belongs to one attempt,
/// which is thereby the caller of all that arrives on it.
/// </summary>
internal sealed class ProgramChannels
    : IConnectionListenerFactory, IConnectionListenerFactorySelector, IConnectionListener
{
    private const int MaxWaiting = 16;

    // One program needs one. A further one may not have been noticed as closed yet.
    private const int MaxConnections = 8;

    private readonly Channel<ConnectionContext> _accepted = Channel.CreateBounded<ConnectionContext>(MaxWaiting);
    private readonly Lazy<SocketConnectionContextFactory> _contexts = new(() => new(new(), NullLogger.Instance));

    /// <summary>What the web server listens on for all of them.</summary>
    public EndPoint EndPoint { get; } = new Programs();

    public bool CanBind(EndPoint endpoint) => endpoint == EndPoint;

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new(this);

    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default) =>
        await _accepted.Reader.WaitToReadAsync(cancellationToken)
        && _accepted.Reader.TryRead(out ConnectionContext? one) ? one : null;

    public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => DisposeAsync();

    public ValueTask DisposeAsync()
    {
        _accepted.Writer.TryComplete();
        return default;
    }

    /// <summary>Serves the socket of an attempt until that is canceled, and then ends its connections.</summary>
    /// <param name="order">The attempt.</param>
    /// <param name="folder">Its folder, which its program can see but not change.</param>
    /// <param name="cancellationToken">Closes the socket.</param>
    /// <exception cref="SwarmException">The socket cannot be created.</exception>
    internal Task ServeAsync(RunOrder order, string folder, CancellationToken cancellationToken)
    {
        string path = Path.Combine(folder, ProgramActivity.Socket);
        try
        {
            // A program outlives a restart of its agent.
            File.Delete(path);
            return AcceptAllAsync(order, UnixSocket.Listen(path, isPrivate: true), cancellationToken);
        }
        catch (IOException refused)
        {
            throw new SwarmException(
                ErrorCode.CannotStart,
                $"its socket cannot be created: {refused.Message}; set Detached.On to another agent",
                refused);
        }
    }

    private async Task AcceptAllAsync(RunOrder order, UnixSocket bound, CancellationToken cancellationToken)
    {
        using UnixSocket owned = bound;
        using Socket listener = new(new SafeSocketHandle(bound.Descriptor, ownsHandle: false));
        Queue<ConnectionContext> open = [];
        try
        {
            while (true)
            {
                ConnectionContext connection = _contexts.Value.Create(await listener.AcceptAsync(cancellationToken));
                connection.Items[typeof(RunOrder)] = order;
                open.Enqueue(connection);
                if (open.Count > MaxConnections)
                {
                    open.Dequeue().Abort();
                }

                await _accepted.Writer.WriteAsync(connection, cancellationToken);
            }
        }
        catch (Exception ended) when (ended is OperationCanceledException or ChannelClosedException)
        {
            // The attempt or the web server has ended.
        }
        finally
        {
            Array.ForEach([.. open], connection => connection.Abort());
        }
    }

    private sealed class Programs : EndPoint
    {
        public override string ToString() => "programs";
    }
}
