using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.PluginCalls;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Pilots;
using Swarm.Agent.Programs;
using Swarm.Agent.Runtime;
using Swarm.Agent.Workers.Pool;
using Swarm.Core;
using Swarm.Core.Primitives;
using Swarm.Plugins;

namespace Swarm.Agent.Workers.Allocations;

/// <summary>Divides the waiting work among the groups whose workers this agent starts.</summary>
internal sealed class WorkerGroups(
    AgentOptions options,
    PluginCatalog plugins,
    ProcessRunner processes,
    WorkerGrants grants,
    WorkerPool pool,
    ICoreReader reader,
    ILogger<WorkerGroups> logger,
    IPilotProgram? program = null)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    /// <exception cref="SwarmException">The settings of one can never work.</exception>
    internal IReadOnlyList<WorkerGroup> All => field ??=
    [
        .. options.Workers.Groups.Where(group => group.HasAllocations)
            .Select(group => new WorkerGroup(group, AllocatorOf(group), grants, pool, logger)),
    ];

    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        Array.ForEach([.. All], group => group.Recover());
        try
        {
            while (true)
            {
                await Task.Delay(All.Count > 0 ? s_interval : Timeout.InfiniteTimeSpan, pool.Time, cancellationToken);
                Dictionary<string, int> workers = pool.Sessions.CountBy(session => session.Grant.Id).ToDictionary();
                foreach ((WorkerGroup group, int nodes) in All.Zip(await reader.QueryAsync(Wanted, cancellationToken)))
                {
                    await group.StepAsync(nodes, workers, reader.Now, cancellationToken);
                }
            }
        }
        finally
        {
            await Task.WhenAll(All.Select(group => group.WhenIdleAsync()));
        }
    }

    // A failing group keeps trying, and its work also counts for the groups after it.
    private int[] Wanted(AgentCore core, Instant now)
    {
        if (core.Queries.View.Find(options.Id) is not { Capabilities.Workers: not null } self || self.Key != core.Self)
        {
            return [];
        }

        int[] Divide(Predicate<WorkerGroup> counts) => core.Queries.Workers.GetWantedNodes(
            options.Id, [.. All.Select(one => (one.Options.Shape, counts(one) ? one.RoomNodes : 0))], now);
        int[] all = Divide(_ => !core.IsDraining);
        return core.IsDraining || All.All(one => one.Problem is null)
            ? all : [.. all.Zip(Divide(one => one.Problem is null), Math.Max)];
    }

    private IAllocator AllocatorOf(WorkerGroupOptions group)
    {
        if (!group.IsBatch)
        {
            IReadOnlyDictionary<string, string> tools = new RunEnvironment(options.Execution, options.Id).ForTools;
            return new CommandAllocator(
                group, processes, options.Peers.ProxyVariables.UnionBy(tools, one => one.Key).ToDictionary());
        }

        BatchAllocator batch = plugins.Find(group.By!) is IPilotHost host
            ? new BatchAllocator(group, host, program?.Command ?? ["swarm"])
            {
                Variables = options.Peers.ProxyVariables,
            }
            : throw Refused($"'{Printable.Of(group.By, 60)}' is not a batch system that this agent offers; write "
                + "slurm, lsf, pbs, flux or htcondor, and list it in 'plugins'");
        return batch.Problems is { Count: > 0 } problems ? throw Refused(string.Join("; ", problems)) : batch;

        SwarmException Refused(string why) => new(ErrorCode.PluginRefused, $"worker group '{group.Name}': {why}");
    }
}
