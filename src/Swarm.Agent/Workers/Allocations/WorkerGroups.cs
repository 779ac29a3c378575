using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.PluginCalls;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Programs;
using Swarm.Agent.Runtime;
using Swarm.Agent.Workers.Pool;
using Swarm.Core;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.Views;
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
    WorkerCommand command)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    private (WorkerOptions? Settings, GroupProblem[] Problems, string[] Pending) _offered = (null, [], []);

    internal IReadOnlyList<WorkerGroup> All { get; private set; } = [];

    /// <summary>Follows the changes of the groups and of their problems, and tells the core.</summary>
    /// <exception cref="SwarmException">The settings of one can never work.</exception>
    internal async Task RefreshAsync()
    {
        WorkerOptions settings = pool.Groups.Current;
        bool isChanged = !ReferenceEquals(settings, _offered.Settings);
        All = isChanged ? [.. settings.Groups.Where(group => group.HasAllocations).Select(GroupFor)] : All;
        GroupProblem[] problems =
        [
            .. All.Where(one => one.Blockage is not null).Select(one => new GroupProblem(
                one.Options.Name, Printable.Of(one.Blockage, WorkerOffer.MaxProblemLength), one.Problem is null)),
        ];
        string[] pending = [.. All.Where(one => one.IsPending).Select(one => one.Options.Name)];
        if ((isChanged || !problems.SequenceEqual(_offered.Problems) || !pending.SequenceEqual(_offered.Pending))
            && pool.Groups.Offer is { } offer)
        {
            _offered = (settings, problems, pending);
            await pool.OfferAsync(offer with { Problems = problems, Pending = pending });
        }
    }

    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                Task changed = pool.Groups.Changed.Next;
                await RefreshAsync();
                await (All.Count == 0 ? changed.WaitAsync(cancellationToken)
                    : Task.Delay(s_interval, pool.Time, cancellationToken));
                await RefreshAsync();
                Dictionary<string, int> workers = pool.Sessions.CountBy(session => session.Grant.Id).ToDictionary();
                bool hasWorkAhead =
                    await reader.QueryAsync((core, _) => core.Queries.Workers.HasWorkAhead, cancellationToken);
                foreach ((WorkerGroup group, int nodes) in All.Zip(await reader.QueryAsync(Wanted, cancellationToken)))
                {
                    UnfitWorkers unfit = await reader.QueryAsync(
                        (core, now) => core.Queries.Workers.FindUnfit(options.Id, group.Options.Shape, now),
                        cancellationToken);
                    await group.StepAsync(nodes, hasWorkAhead, unfit, workers, reader.Now, cancellationToken);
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

    private WorkerGroup GroupFor(WorkerGroupOptions settings)
    {
        WorkerGroup? group = All.FirstOrDefault(one => one.Options.Name == settings.Name);
        if (group is null)
        {
            group = new WorkerGroup(settings, AllocatorOf(settings), grants, pool, logger);
            group.Recover();
        }
        else if (!ReferenceEquals(group.Options, settings))
        {
            group.Change(settings, AllocatorOf(settings));
        }

        return group;
    }

    /// <exception cref="SwarmException">The settings can never work.</exception>
    internal IAllocator AllocatorOf(WorkerGroupOptions group)
    {
        if (!group.IsBatch)
        {
            IReadOnlyDictionary<string, string> tools = new RunEnvironment(options.Execution, options.Id).ForTools;
            return new CommandAllocator(
                group, processes, options.Peers.ProxyVariables.UnionBy(tools, one => one.Key).ToDictionary());
        }

        return Batch(
            BatchOrders.RequireHost(plugins, group.By!, $"worker group '{group.Name}'", host => Batch(host).Problems));

        BatchAllocator Batch(IPilotHost host) =>
            new(group, host, command.Words) { Variables = options.Peers.ProxyVariables };
    }
}
