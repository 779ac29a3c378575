using Swarm.Agent.Staging.Outputs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;

namespace Swarm.Agent.Execution.Stages;

/// <summary>The outcome of an attempt, with what a success brings along.</summary>
internal sealed record AttemptResult(ActivityOutcome Outcome)
{
    /// <summary>The stored outputs that belong at paths below the agent's root.</summary>
    internal IReadOnlyList<PublishItem> Items { get; init; } = [];

    /// <summary>What the result depends on outside the campaign, or null.</summary>
    internal Provenance? Provenance { get; init; }

    /// <summary>What a generator has found, or null.</summary>
    internal ExpansionResult? Generated { get; init; }

    /// <summary>What it has changed at its destinations; null if nothing.</summary>
    internal Publication? Publication { get; init; }
}
