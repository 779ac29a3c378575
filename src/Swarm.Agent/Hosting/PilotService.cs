using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.PluginCalls;
using Swarm.Agent.Pilots;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Signing;
using Swarm.Core.Views;
using Swarm.Plugins;

namespace Swarm.Agent.Hosting;

/// <summary>
/// Runs the pilots that <c>pilots.by</c> asks for. It starts before the core, so that an agent with settings that can
/// never work is refused before it joins.
/// </summary>
internal sealed class PilotService(
    AgentOptions options,
    LocalAgentInfo facts,
    AgentFolders folders,
    AgentKey key,
    PluginCatalog plugins,
    ICoreReader reader,
    AgentLifetime lifetime,
    TimeProvider time,
    ILogger<PilotFleet> logger,
    IPilotProgram? program = null) : IHostedService, IAsyncDisposable
{
    private const int FleetIdLength = 8;

    /// <summary>The pilots, or null if this agent starts none.</summary>
    internal PilotFleet? Fleet { get; private set; }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        if (options.Pilots.By is not { Length: > 0 } by || program is null)
        {
            return Task.CompletedTask;
        }

        PilotLaunchFiles launchFiles = new(options, folders.Pilots, facts.Endpoint, time);
        IPilotHost host = BatchOrders.RequireHost(
            plugins, by, "pilots.by", one => one.CheckPilot(new("pilot", folders.Pilots, launchFiles.JobSpec())));
        string fleetId = Digest.Of(key.PublicKey.Bytes).ToString()[..FleetIdLength];
        Capabilities expected = facts.Capabilities.Pilots!.From(facts.Capabilities);
        Fleet = new PilotFleet(options.Pilots, fleetId, host, program, launchFiles, expected, reader, time, logger);
        Fleet.Start();
        lifetime.Supervise(Fleet.Running);
        return Task.CompletedTask;
    }

    // DepartureService cancels the pilots' jobs, which must happen before this agent leaves.
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public ValueTask DisposeAsync() => Fleet?.DisposeAsync() ?? default;
}
