using System.Net;
using Swarm.Agent.Configuration;
using Swarm.Agent.Hosting;
using Swarm.Model;
using Swarm.Plugins;

namespace Swarm.Cli.Agent;

/// <summary>
/// Checks in the installed release that it could replace a running agent. Older releases call it, so the flag and the
/// first lines of its value are fixed.
/// </summary>
internal static class RestartCheck
{
    /// <summary>The hidden flag of <c>agent start</c>.</summary>
    internal const string Flag = "--check-restart";

    private static readonly string[] s_fixedKeys = ["name", "state", "socket", "fabric.root"];

    /// <summary>The flag's value: the settings that cannot change, and then the ports.</summary>
    internal static string Describe(AgentOptions agent) => string.Join(
        '\n', agent.Name, agent.State, agent.Socket, Path.GetFullPath(AgentHost.RootOf(agent)).TrimEnd('/'),
        $"{agent.Port}", $"{agent.Metrics.Port}");

    /// <exception cref="HostConfigurationException">A setting is wrong.</exception>
    /// <exception cref="SwarmException">A plugin or mover is refused.</exception>
    internal static async Task RunAsync(
        AgentOptions options, string running, TimeProvider time, CancellationToken cancellationToken)
    {
        IPAddress address = AgentHost.Validate(options);
        AddressChecks.Require(options, isStrict: true);
        (string[] before, string[] after) = (running.Split('\n'), Describe(options).Split('\n'));
        if (s_fixedKeys.Where((_, i) => before.ElementAtOrDefault(i) != after[i]).FirstOrDefault() is { } key)
        {
            throw new HostConfigurationException(
                $"The setting '{key}' has changed, which a restart cannot follow. Undo that, or stop and start it.");
        }

        // Of a port that the running agent holds, only the address can be tried.
        int ToProbe(int port) => before.Skip(s_fixedKeys.Length).Contains($"{port}") ? 0 : port;
        AgentPorts.RequireFree(address, ToProbe(options.Port));
        if (options.Metrics.Port is { } metrics)
        {
            AgentPorts.RequireFreeForMetrics(options.Metrics.Listen, ToProbe(metrics));
        }

        if (AgentPorts.GetBrokerErrors(options).FirstOrDefault() is { } unusable)
        {
            throw new HostConfigurationException(unusable);
        }

        _ = options.Record is { } record ? AgentHost.RequireNew(Path.GetFullPath(record)) : null;
        StartCheck.Run(options);
        MoverTools tools = new(new HostProcessRunner(), options.Fabric.StallTimeout, time);
        await OfferedMovers.OfAsync(options.Movers, tools, cancellationToken);
    }
}
