using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Attempts;
using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Keeping;
using Swarm.Agent.Execution.PluginCalls;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging.Transfers;
using Swarm.Plugins;

namespace Swarm.Agent.Hosting;

/// <summary>
/// Ends the programs of earlier processes that nobody can adopt, then loads and probes the plugins and movers. The
/// usable plugins become part of the capabilities with which the agent joins.
/// </summary>
internal sealed class PluginService(
    AgentOptions options,
    AgentFolders folders,
    PidRegistry records,
    ProcessRunner processes,
    Keepers keepers,
    RunRecords attempts,
    PluginCatalog plugins,
    TimeProvider time,
    ILogger<PluginService> logger) : IHostedService
{
    private LocalAgentInfo? _facts;
    private MoverCatalog? _movers;

    internal LocalAgentInfo Facts => _facts ?? throw AgentServices.NotStarted(this);

    internal MoverCatalog Movers => _movers ?? throw AgentServices.NotStarted(this);

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await keepers.ConnectAsync(cancellationToken);

        // A run with a handle is found by its plugin's next program.
        await Task.WhenAll(keepers.Folders
            .Where(folder => attempts.Find(folder) is not { End: null } || SavedJobHandle.IsIn(folder))
            .Select(keepers.EndAsync));
        LeftoverSweep sweep = new(folders, records, time, logger) { Kept = [.. keepers.Folders] };
        await sweep.RunAsync(cancellationToken);
        FolderRemoval.Remove(folders.Scratch);
        Directory.CreateDirectory(folders.Plugins);
        plugins.Begin(new PluginSite
        {
            Agent = options.Id,
            Folder = folders.Plugins,
            Environment = new RunEnvironment(options.Execution, options.Id).ForTools,
            Processes = processes,
            Time = time,
            PollInterval = options.Execution.BatchPollInterval ?? TimeSpan.Zero,
            BatchOmits = options.Execution.BatchOmits,
        });
        string[] usable =
        [
            .. (await plugins.ReportAsync(cancellationToken)).Where(one => one.Value.IsUsable).Select(one => one.Key),
        ];
        string[] cluster =
            [.. usable.Where(name => options.HasDefaultCores && plugins.Find(name) is { WaitsElsewhere: true })];
        MoverTools tools = new(processes, options.Fabric.StallTimeout, time)
        {
            TemporaryFolder = folders.Scratch,
            SandboxesAll = options.Execution.Sandbox == SandboxUse.Always,
        };
        _movers = new MoverCatalog(await OfferedMovers.OfAsync(options.Movers, tools, cancellationToken));
        _facts = new LocalAgentInfo(
            options.Id,
            options.Endpoint,
            options.Offer([.. usable, .. _movers.Offers]) with { ClusterPlugins = cluster });
    }

    // The worker groups, which stop after the core, still cancel their jobs through the plugins.
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await plugins.DisposeAsync();
        await keepers.StopAsync();
    }
}
