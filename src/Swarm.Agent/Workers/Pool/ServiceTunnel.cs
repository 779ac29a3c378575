using System.Net.Sockets;
using Grpc.Core;
using Swarm.Agent.Platform;
using Swarm.Agent.Workers.Transport;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Pool;

/// <summary>Joins a socket of this agent to that of a service on a worker. It ends with either of them.</summary>
internal sealed class ServiceTunnel(WorkerSession session, Order first) : IWorkerCall
{
    private readonly TaskCompletionSource<Socket?> _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public WorkerSession Session => session;

    /// <returns>Null if the service does not listen, or the worker does not call within a limit.</returns>
    /// <exception cref="SwarmException">The worker refuses.</exception>
    internal async Task<Socket?> OpenAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        string ticket = Guid.NewGuid().ToString("N");
        using CancellationTokenSource ending =
            CancellationTokenSource.CreateLinkedTokenSource(session.Closed, cancellationToken);
        await using CancellationTokenRegistration givenUp = ending.Token.Register(() => _opened.TrySetResult(null));
        ending.CancelAfter(limit);
        session.Calls[ticket] = this;
        try
        {
            session.Post(new ToWorker { Ticket = ticket });
            return await _opened.Task;
        }
        finally
        {
            session.Calls.TryRemove(ticket, out _);
        }
    }

    public async Task ServeAsync(IAsyncStreamReader<Report> reports, IAsyncStreamWriter<Order> orders)
    {
        await using MessagePipe<Report, Order> pipe = new(reports, orders, session.Closed);
        await pipe.TrySendAsync(first);
        Report? answer = await pipe.ReadAsync();
        if (answer is not { KindCase: Report.KindOneofCase.None })
        {
            _ = answer?.Failure is { } refusal
                ? _opened.TrySetException(LinkCodec.Read(refusal)) : _opened.TrySetResult(null);
            return;
        }

        (Socket near, Socket far) = UnixSocket.AsyncPair();
        using (far)
        {
            if (!_opened.TrySetResult(near))
            {
                near.Dispose();
            }

            await RelayAsync(far, pipe);
        }
    }

    private async Task RelayAsync(Socket socket, MessagePipe<Report, Order> pipe)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(session.Closed);
        Task sending = SocketRelay.SendAsync(
            socket, piece => pipe.TrySendAsync(new Order { ServiceData = piece }), ending.Token);
        while (await pipe.ReadAsync() is { ServiceData: { IsEmpty: false } piece }
            && await SocketRelay.TryWriteAsync(socket, piece, ending.Token))
        {
            // Each piece has been passed on.
        }

        await ending.CancelAsync();
        await sending;
    }
}
