using Grpc.Core;
using Grpc.Net.Client;
using Swarm.Agent.Platform;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Node;

/// <summary>The second connection of a worker that gets copies of files, so that they delay no heartbeat.</summary>
internal sealed class FileConnection(AgentDialer dialer, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan s_maxWait = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_lastWords = TimeSpan.FromMilliseconds(200);

    private readonly TaskCompletionSource _lost = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private GrpcChannel? _channel;

    /// <summary>Its client; null unless it was opened.</summary>
    internal Link.LinkClient? Client { get; private set; }

    /// <summary>Connects with an empty call, well within the agent's timeout.</summary>
    internal async Task TryOpenAsync(TimeSpan timeout)
    {
        Link.LinkClient client = new(_channel = dialer.OpenForFiles(_lost));
        using CancellationTokenSource limit = new(new[] { timeout / 3, s_maxWait }.Min(), time);
        using AsyncDuplexStreamingCall<Report, Order> call = client.Run(cancellationToken: limit.Token);
        try
        {
            await call.RequestStream.CompleteAsync();
            await call.ResponseStream.MoveNext(limit.Token);
            Client = client;
        }
        catch (RpcException)
        {
            // A tunnel may carry only one connection. The files then share the session's.
        }
    }

    /// <summary>Waits for the end of the session or of this connection, so that both end together.</summary>
    internal async Task WatchAsync(Task session)
    {
        await Task.WhenAny(session, Client is null ? session : _lost.Task);

        // If both have ended, the session's own connection knows the reason.
        await Signal.WaitAsync([session], s_lastWords, time, CancellationToken.None);
    }

    public void Dispose() => _channel?.Dispose();
}
