using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Systemd;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Control.Administration;

namespace Swarm.Agent.Hosting;

/// <summary>
/// Reports to the log, the control API and systemd (<c>Type=notify</c>) that the agent serves or is stopping. The
/// agent is ready for systemd once it is connected to the log and listens. It does not wait to join a view, which may
/// need other hosts.
/// </summary>
internal sealed class ReadinessService(
    AgentOptions options,
    AgentProcessState state,
    AgentLifetime lifetime,
    ISystemdNotifier systemd,
    ILogger<ReadinessService> logger) : IHostedService, IListeningObserver
{
    public Task StartAsync(CancellationToken cancellationToken)
    {
        Log.Serving(logger, options.Id, options.Endpoint, options.Socket);
        return Task.CompletedTask;
    }

    public Task OnListeningAsync()
    {
        Notify(ServiceState.Ready);
        return Task.CompletedTask;
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        Log.Stopping(logger, lifetime.Ended.IsCompletedSuccessfully ? await lifetime.Ended : "the host is stopping");
        state.IsStopping = true;
        Notify(ServiceState.Stopping);
    }

    private void Notify(ServiceState serviceState)
    {
        try
        {
            systemd.Notify(serviceState);
        }
        catch (System.Net.Sockets.SocketException)
        {
            // NOTIFY_SOCKET was inherited from a service manager that this process cannot reach.
        }
    }
}
