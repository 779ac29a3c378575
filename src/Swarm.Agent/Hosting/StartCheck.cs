using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog.Broker;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Workers.Allocations;
using Swarm.Plugins;

namespace Swarm.Agent.Hosting;

/// <summary>Finds, beside a running agent, the errors in settings that otherwise only a start would find.</summary>
public static class StartCheck
{
    /// <summary>Checks the plugins, the batch systems of workers, and the broker's token file.</summary>
    /// <exception cref="SwarmException">An agent would refuse to start.</exception>
    public static void Run(AgentOptions options)
    {
        IReadOnlyList<IActivityPlugin> plugins = OfferedPlugins.Of(options.Plugins);
        _ = TokenFile.Read(options.Pool.Url is null ? null : options.Pool.TokenFile);
        foreach (WorkerGroupOptions group in options.Workers.Groups.Where(one => one.HasAllocations && one.IsBatch))
        {
            Require($"worker group '{group.Name}'", group.By!, host => new BatchAllocator(group, host, []).Problems);
        }

        void Require(string setting, string system, Func<IPilotHost, IReadOnlyList<string>> check)
        {
            IReadOnlyList<string> problems = plugins.FirstOrDefault(plugin => plugin.Name == system) is IPilotHost host
                ? check(host) : [$"'{Printable.Of(system, 60)}' is not a batch system that 'plugins' lists"];
            if (problems.Count > 0)
            {
                throw new SwarmException(ErrorCode.PluginRefused, $"{setting}: {string.Join("; ", problems)}");
            }
        }
    }

    /// <summary>The configured ports that this agent's server of the log would bind, and does not hold now.</summary>
    /// <param name="options">The settings.</param>
    /// <param name="isFounder">Whether it starts a single broker even if none runs now.</param>
    public static IEnumerable<(string Key, int Port)> FindNewBrokerPorts(AgentOptions options, bool isFounder)
    {
        string? single = ConfigIfRunning(new BrokerFiles(options.State)) ?? (isFounder ? "" : null);
        string? replica =
            BrokerFiles.ReplicasIn(options.State).Select(ConfigIfRunning).FirstOrDefault(text => text is not null);
        (string Key, int? Port, string? Config)[] ports =
        [
            ("broker.port", options.Broker.Port, single),
            ("broker.replicaPort", options.Broker.ReplicaPort, replica),
            ("broker.routePort", options.Broker.RoutePort, replica),
        ];
        return from one in ports
               where one is { Port: > 0 and <= ushort.MaxValue, Config: { } config }
                   && !BrokerConfig.ListensAt(config, one.Port.Value)
               select (one.Key, one.Port.GetValueOrDefault());
    }

    private static string? ConfigIfRunning(BrokerFiles files)
    {
        using ServerProcess? server = ServerProcess.TryAdopt(files);
        return server is not null && File.Exists(files.Config) ? File.ReadAllText(files.Config) : null;
    }
}
