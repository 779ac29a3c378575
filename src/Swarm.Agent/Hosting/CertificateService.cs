using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Identity;
using Swarm.Agent.Peers;
using Swarm.Agent.Ports;

namespace Swarm.Agent.Hosting;

/// <summary>Renews the agent's certificate, exchanges trust lists with peers and appends newer ones to the log.</summary>
internal sealed class CertificateService(
    PeerIdentity identity,
    GrpcPeerTransport peers,
    SwarmDirectory directory,
    LogTrust logTrust,
    IJobPool eventLog,
    AgentLifetime lifetime,
    TimeProvider time,
    ILogger<IdentityUpkeep> logger) : IHostedService, IAsyncDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private Task _running = Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _running = new IdentityUpkeep(identity.Credentials, peers, () => directory.Current?.Members ?? [], logger, time)
        {
            AfterLook = new TrustTeller(identity, logTrust, directory, eventLog.AppendAsync, time).LookAsync,
        }.RunAsync(_stopping.Token);
        lifetime.Supervise(_running);
        return Task.CompletedTask;
    }

    // The task is awaited on disposal: a call to a peer may last until the links are closed.
    public Task StopAsync(CancellationToken cancellationToken) => _stopping.CancelAsync();

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stopping.Dispose();
    }
}
