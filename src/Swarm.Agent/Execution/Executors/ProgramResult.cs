using Swarm.Agent.Execution.Context;
using Swarm.Agent.Staging.Outputs;

namespace Swarm.Agent.Execution.Executors;

/// <summary>How the programs of an attempt ended.</summary>
/// <param name="Staged">What they were given, in the attempt's own workspace.</param>
/// <param name="Failure">The outcome of the attempt if they did not succeed; otherwise null.</param>
internal sealed record ProgramResult(StagedAttempt Staged, ActivityOutcome? Failure)
{
    /// <summary>What the plugin warns of; may be empty.</summary>
    internal string PluginWarning { get; init; } = "";

    /// <summary>The warning that a background process was killed; may be empty.</summary>
    internal string ProcessWarning { get; init; } = "";

    /// <inheritdoc cref="Plugins.ProcessResult.Answer"/>
    internal byte[]? Answer { get; init; }

    /// <summary>What was hashed of the outputs while they were written; null for nothing.</summary>
    internal GrowingOutputs? Hashed { get; init; }

    /// <inheritdoc cref="StatusFacts.HasPrinted"/>
    internal bool HasPrinted { get; init; }
}
