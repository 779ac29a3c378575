using System.Net;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Control.Health;
using Swarm.Agent.Replication;
using Swarm.Agent.Runtime;

namespace Swarm.Agent.Hosting;

/// <summary>
/// Restarts the agent when its host has a new address. An endpoint belongs to an incarnation, so only a new process can
/// announce another one; it adopts the running work.
/// </summary>
internal sealed class AddressService(
    AgentOptions options,
    AddressCheck address,
    AgentRestart restart,
    EventLogService log,
    LogHosting hosting,
    ICoreReader reader,
    AgentLifetime lifetime,
    TimeProvider time,
    ILogger<AddressService> logger) : LoopService(lifetime)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(2);

    // Each request starts a process that checks the configuration.
    private static readonly TimeSpan s_afterRefusal = TimeSpan.FromSeconds(30);

    private string _reported = "";

    protected override async Task RunAsync(CancellationToken cancellationToken)
    {
        IPAddress? seen = null;
        while (options.Home is not null)
        {
            await Task.Delay(s_interval, time, cancellationToken);

            // An address must last for two turns, because DHCP clients remove and add theirs.
            (IPAddress? before, seen) = (seen, address.Next);
            if (seen is not null && seen.Equals(before) && await TryMoveAsync(seen, cancellationToken))
            {
                return;
            }
        }
    }

    private async Task<bool> TryMoveAsync(IPAddress next, CancellationToken cancellationToken)
    {
        // A new process that does not find the log exits, whereas this one waits.
        if (hosting.Standalone is null && await log.EventLog.DescribeAsync(cancellationToken) is null)
        {
            Report(next, "the agent moves there when it reaches the log");
            return false;
        }

        if (await reader.QueryAsync((core, _) => core.IsDraining, cancellationToken))
        {
            Report(next, "a restart would end the drain; run 'swarm agent restart' when the agent may take work");
            return false;
        }

        try
        {
            await restart.RequestAsync(cancellationToken);
            Report(next, "the agent restarts there");
            return true;
        }
        catch (SwarmException refused)
        {
            Report(next, refused.Message);
            await Task.Delay(s_afterRefusal, time, cancellationToken);
            return false;
        }
    }

    private void Report(IPAddress next, string consequence)
    {
        if (_reported != $"{next} {consequence}")
        {
            _reported = $"{next} {consequence}";
            Log.AddressChanged(logger, next, consequence);
        }
    }
}
