using Swarm.Agent.Execution.Context;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Executors;

/// <summary>One call of a plugin, which starts a run or reattaches to one.</summary>
internal sealed record PluginRequest(StagedAttempt Staged, ActivityContext Context)
{
    /// <summary>The plugin's handle of the run to reattach to; null to start one.</summary>
    internal string? Handle { get; init; }

    /// <summary>Whether the agent sets no deadline, because a timely result may reach it late.</summary>
    internal bool PlaceEnforcesLimit { get; init; }

    /// <summary>Whether large outputs are hashed while they grow.</summary>
    internal bool HashesEarly { get; init; }

    /// <summary>Makes the workspace show the state of a checkpoint on another host; null on this host.</summary>
    internal Func<CancellationToken, Task<bool>>? FetchCheckpoint { get; init; }
}
