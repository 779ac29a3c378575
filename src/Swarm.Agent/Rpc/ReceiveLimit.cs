using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Rpc;

/// <summary>
/// Bounds the memory of one connection's calls below the HTTP/2 windows, which are sized for long distances and are
/// the same for all callers. While the calls hold too much, the connection is not read, so TCP stops the sender.
/// </summary>
internal sealed class ReceiveLimit : PipeReader, IDuplexPipe, IMemoryPoolFeature
{
    private const int BaseBytes = 1 << 20;

    private static readonly TimeSpan s_anonymousWait = TimeSpan.FromSeconds(10);

    // What frees the memory may itself be unread: the end of a large message, or the cancellation of a call.
    private static readonly TimeSpan s_trickleInterval = TimeSpan.FromMilliseconds(100);

    private readonly ConnectionContext _connection;
    private readonly IDuplexPipe _transport;
    private readonly TimeProvider _time;
    private readonly Signal _hasRoom = new();
    private long _roomBytes = BaseBytes;
    private volatile bool _isAuthenticated;
    private volatile bool _isLifted;

    private ReceiveLimit(ConnectionContext connection, TimeProvider time)
    {
        (_connection, _transport, _time) = (connection, connection.Transport, time);
        MemoryPool =
            new CountingPool(connection.Features.GetRequiredFeature<IMemoryPoolFeature>().MemoryPool, AddRoom);
    }

    public PipeReader Input => this;

    public PipeWriter Output => _transport.Output;

    public MemoryPool<byte> MemoryPool { get; }

    private bool IsFull => !_isLifted && Volatile.Read(ref _roomBytes) < 0;

    /// <summary>Serves a connection with a limit. A caller that stays above it unauthenticated is dropped.</summary>
    internal static async Task ServeAsync(ConnectionDelegate next, ConnectionContext connection, TimeProvider time)
    {
        ReceiveLimit limit = new(connection, time);
        connection.Features.Set(limit);
        connection.Features.Set<IMemoryPoolFeature>(limit);
        connection.Transport = limit;
        try
        {
            await next(connection);
        }
        finally
        {
            connection.Transport = limit._transport;
        }
    }

    /// <summary>Raises the limit of an authenticated caller until its call ends.</summary>
    internal static void Extend(HttpContext call, int bytes)
    {
        if (call.Features.Get<ReceiveLimit>() is { } limit)
        {
            limit._isAuthenticated = true;
            limit.AddRoom(bytes);
            call.Response.OnCompleted(() =>
            {
                limit.AddRoom(-bytes);
                return Task.CompletedTask;
            });
        }
    }

    /// <summary>Leaves an authenticated caller's connection to the HTTP/2 windows.</summary>
    internal static void Lift(HttpContext call)
    {
        if (call.Features.Get<ReceiveLimit>() is { _isLifted: false } limit)
        {
            limit._isLifted = true;
            limit._hasRoom.Raise();
        }
    }

    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) =>
        IsFull ? ReadLaterAsync(cancellationToken) : _transport.Input.ReadAsync(cancellationToken);

    public override bool TryRead(out ReadResult result) => _transport.Input.TryRead(out result);

    public override void AdvanceTo(SequencePosition consumed) => _transport.Input.AdvanceTo(consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) =>
        _transport.Input.AdvanceTo(consumed, examined);

    public override void CancelPendingRead() => _transport.Input.CancelPendingRead();

    public override void Complete(Exception? exception = null) => _transport.Input.Complete(exception);

    private void AddRoom(int bytes)
    {
        if (Interlocked.Add(ref _roomBytes, bytes) is >= 0 and long room && room < bytes)
        {
            _hasRoom.Raise();
        }
    }

    private async ValueTask<ReadResult> ReadLaterAsync(CancellationToken cancellationToken)
    {
        Task room = _hasRoom.Next;
        if (IsFull)
        {
            TimeSpan wait = _isAuthenticated ? s_trickleInterval : s_anonymousWait;
            await room.WaitAsync(wait, _time, _connection.ConnectionClosed)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!room.IsCompleted && !_isAuthenticated)
            {
                _connection.Abort();
                throw new ConnectionAbortedException("An unauthenticated caller has sent too much.");
            }
        }

        return await _transport.Input.ReadAsync(cancellationToken);
    }
}
