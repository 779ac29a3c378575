using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Execution;
using Swarm.Agent.Fabric;
using Swarm.Agent.Identity;
using Swarm.Agent.Pilots;
using Swarm.Agent.Runtime;
using Swarm.Core.Membership;
using Swarm.Plugins;

namespace Swarm.Agent.Hosting;

/// <summary>
/// Runs the pilots that <c>pilots.by</c> asks for. It starts before the core, so that an agent with settings that can
/// never work is refused before it joins.
/// </summary>
internal sealed class PilotService(
    AgentOptions options,
    AgentFacts facts,
    AgentFolders folders,
    AgentKey key,
    PluginCatalog plugins,
    ICoreReader reader,
    AgentLifetime lifetime,
    TimeProvider time,
    ILogger<PilotFleet> logger,
    IPilotProgram? program = null) : IHostedService, IAsyncDisposable
{
    private const int MarkLength = 8;

    /// <summary>The pilots, or null if this agent starts none.</summary>
    internal PilotFleet? Fleet { get; private set; }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        if (options.Pilots.By is not { Length: > 0 } by || program is null)
        {
            return Task.CompletedTask;
        }

        if (plugins.Find(by) is not IPilotHost host)
        {
            throw Refused($"'{Printable.Of(by, 60)}' is not a batch system that this agent offers; write slurm, lsf, "
                + "pbs, flux or htcondor, and list it in 'plugins'");
        }

        PilotDesk enrolment = new(options, folders.Pilots, facts.Endpoint, time);
        if (host.CheckPilot(new PilotOrder("pilot", folders.Pilots, enrolment.Needs())) is { Count: > 0 } problems)
        {
            throw Refused(string.Join("; ", problems));
        }

        string mark = Digest.Of(key.PublicKey.Bytes).ToString()[..MarkLength];
        Capabilities expected = facts.Capabilities.Pilots!.From(facts.Capabilities);
        Fleet = new PilotFleet(options.Pilots, mark, host, program, enrolment, expected, reader, time, logger);
        Fleet.Start();
        lifetime.Supervise(Fleet.Running);
        return Task.CompletedTask;
    }

    // DepartureService cancels the pilots' jobs, which must happen before this agent leaves.
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public ValueTask DisposeAsync() => Fleet?.DisposeAsync() ?? default;

    private static SwarmException Refused(string reason) => new(ErrorCode.PluginRefused, $"pilots.by: {reason}");
}
