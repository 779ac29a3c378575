using System.Net;
using System.Net.Sockets;
using Swarm.Agent.Peers.Routing;
using Swarm.Agent.Platform;

namespace Swarm.IntegrationTests.Peers;

/// <summary>One agent's way to a port, which a test can cut and heal. It starts cut.</summary>
internal sealed class TestWire : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskSet _work = new();
    private volatile TaskCompletionSource<bool> _cut = new();

    public TestWire(int port)
    {
        Cut();
        _listener.Start();
        _work.Start(async () =>
        {
            while (true)
            {
                Socket caller = await _listener.AcceptSocketAsync(_stop.Token);
                _work.Start(() => CarryAsync(caller, port));
            }
        });
    }

    public string Endpoint => $"{_listener.LocalEndpoint}";

    public void Heal() => _cut = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Closes all connections, or with <paramref name="silently"/> leaves them unanswered.</summary>
    public void Cut(bool silently = false) => _cut.SetResult(silently);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _work.WhenAllAsync();
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task CarryAsync(Socket caller, int port)
    {
        Task<bool> cut = _cut.Task;
        caller.NoDelay = true;
        await using NetworkStream near = new(caller, ownsSocket: true);
        await using PathStream far = await PathDialer.DirectAsync(TcpDialer.Direct, $"127.0.0.1:{port}", _stop.Token);
        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        Task carrying = cut.IsCompleted ? cut : Splice.RunAsync(near, far, null, over.Token);
        await Task.WhenAny(carrying, cut);
        await over.CancelAsync();
        await carrying;
        if (cut.IsCompleted && await cut)
        {
            await new TaskCompletionSource().Task.WaitAsync(_stop.Token);
        }
    }
}
