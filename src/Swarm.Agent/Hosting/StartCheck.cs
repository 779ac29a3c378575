using Swarm.Agent.Configuration;
using Swarm.Agent.Pilots;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Workers.Allocations;
using Swarm.Plugins;

namespace Swarm.Agent.Hosting;

/// <summary>Finds, beside a running agent, the errors in settings that otherwise only a start would find.</summary>
public static class StartCheck
{
    /// <summary>Checks the plugins, the batch systems of pilots and workers, and the broker's token file.</summary>
    /// <exception cref="SwarmException">An agent would refuse to start.</exception>
    public static void Run(AgentOptions options, TimeProvider time)
    {
        IReadOnlyList<IActivityPlugin> plugins = OfferedPlugins.Of(options.Plugins);
        _ = TokenFile.Read(options.Pool.Url is null ? null : options.Pool.TokenFile);
        if (options.Pilots.By is { Length: > 0 } by)
        {
            PilotLaunchFiles files = new(options, options.State, options.Endpoint, time);
            Require("pilots.by", by, host => host.CheckPilot(new PilotOrder("pilot", options.State, files.JobSpec())));
        }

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
}
