using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Execution;

/// <summary>The services needed to run activities.</summary>
/// <param name="Agent">The agent's name, which is exposed to programs.</param>
/// <param name="Plugins">The plugins.</param>
/// <param name="Processes">Starts programs.</param>
/// <param name="Time">The clock.</param>
/// <param name="Logger">The logger.</param>
internal sealed record ExecutionTools(
    AgentId Agent, PluginCatalog Plugins, ProcessRunner Processes, TimeProvider Time, ILogger Logger)
{
    /// <summary>The reason why an accepted campaign may no longer run; null if it may.</summary>
    internal Func<CampaignId, string?> WhyNot { get; init; } = _ => null;

    /// <summary>
    /// Canceled when the batch job that hosts this agent is terminated. Never canceled outside a job.
    /// </summary>
    internal CancellationToken JobEnds { get; init; }

    /// <summary>The agent's and user's folders and the agent's socket, which are hidden from sandboxes.</summary>
    internal IReadOnlyList<string> Private { get; init; } = [];
}
