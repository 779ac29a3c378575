using System.Net.Sockets;
using Swarm.Agent.Execution.Context;
using Swarm.Agent.Workers.Transport;
using Swarm.Core.Messages;
using Swarm.Core.Views;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Pool;

/// <summary>A service on a worker.</summary>
/// <param name="limit">How long a connected worker may take to answer.</param>
internal sealed class RemoteService(WorkerRun run, RunOrder order, TimeSpan limit) : IServicePlace
{
    private readonly Begin _service = LinkCodec.Write(order with
    {
        Adjusted = order.Spec with { Environment = new Dictionary<string, string>() },
    });

    public WorkerShape Worker => run.Shape;

    public Task<Socket?> TryConnectAsync(CancellationToken cancellationToken) =>
        OpenAsync(new Order { ConnectService = _service }, cancellationToken);

    public async Task KillAsync(CancellationToken cancellationToken) =>
        (await OpenAsync(new Order { KillService = _service }, cancellationToken))?.Dispose();

    private async Task<Socket?> OpenAsync(Order first, CancellationToken cancellationToken) =>
        run.IsConnected ? await new ServiceTunnel(run.Session!, first).OpenAsync(limit, cancellationToken) : null;
}
