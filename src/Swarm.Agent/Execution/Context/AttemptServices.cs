using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Execution.Isolation;
using Swarm.Agent.Execution.Keeping;
using Swarm.Agent.Execution.PluginCalls;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Programs;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging;
using Swarm.Agent.Staging.Reuse;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Queries;

namespace Swarm.Agent.Execution.Context;

/// <summary>What all attempts of an agent share.</summary>
/// <param name="Software">Provides modules, conda environments and registry images.</param>
/// <param name="Destinations">Compares destinations with those of other agents; null if there are none.</param>
/// <param name="HiddenPaths">The paths that a sandbox hides.</param>
/// <param name="HasUntriedAgent">Whether another agent could run an activity and has not failed at it yet.</param>
/// <param name="CheckGenerated">Finds the generated activities of an owner that no agent may run.</param>
internal sealed record AttemptServices(
    AgentId Agent,
    AgentMailbox Mailbox,
    PluginCatalog Plugins,
    ProcessRunner Processes,
    Keepers Keepers,
    RunRecords Records,
    ReadOnlyMounts Mounts,
    RunEnvironment Variables,
    EnvironmentResolver Software,
    StagingServices Staging,
    InputDigests Digests,
    CheckpointReplicator Replicator,
    DestinationGuard? Destinations,
    IReadOnlyList<string> HiddenPaths,
    Func<ActivityId, CancellationToken, Task<bool>> HasUntriedAgent,
    Func<CampaignOwner, IEnumerable<ActivitySpec>, CancellationToken, Task<CampaignProblem[]>> CheckGenerated,
    Func<RunOrder, CancellationToken, ValueTask> ConfirmHeld,
    Func<RunOrder, CancellationToken, ValueTask> ClaimStart,
    TimeProvider Time,
    ILogger Logger)
{
    /// <summary>Serves the socket of a campaign's program in a folder until it is canceled; null if none can.</summary>
    internal Func<RunOrder, string, CancellationToken, Task>? ServeProgram { get; init; }

    /// <summary>Asks the core about services; null if there is no core.</summary>
    internal Func<Func<ServiceQueries, object?>, CancellationToken, Task<object?>>? QueryServices { get; init; }

    /// <summary>Finds an attempt of a service, or null if this process does not run that.</summary>
    internal Func<RunOrder, RunningService?>? FindService { get; init; }

    /// <summary>Canceled when the agent's process stops.</summary>
    internal CancellationToken Stopping { get; init; }

    internal DiskNeeds DiskNeeds { get; } = new(Time);

    internal DataFabric Fabric => Staging.Fabric;

    internal ExecutionOptions Options => Processes.Options;
}
