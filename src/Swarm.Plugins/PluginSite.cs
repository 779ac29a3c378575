using Swarm.Model;

namespace Swarm.Plugins;

/// <summary>
/// The agent's services for a plugin's work outside attempts, such as finding tools or polling a batch system.
/// </summary>
public sealed class PluginSite
{
    /// <summary>The agent's name.</summary>
    public required AgentId Agent { get; init; }

    /// <summary>A folder for the plugin's own files, which persists as long as the agent's data.</summary>
    public required string Folder { get; init; }

    /// <summary>
    /// The environment for programs started outside attempts: the variables that activities inherit from the agent, and
    /// those that batch system commands need.
    /// </summary>
    public required IReadOnlyDictionary<string, string> Environment { get; init; }

    /// <summary>Starts programs.</summary>
    public required IProcessRunner Processes { get; init; }

    /// <summary>The clock to use for delays and timeouts.</summary>
    public required TimeProvider Time { get; init; }

    /// <summary>The least time that the operator wants between two status queries to a batch system.</summary>
    public TimeSpan PollInterval { get; init; }

    /// <summary>The needs that jobs must not request from a batch system: <c>memory</c> and <c>gpus</c>.</summary>
    internal IReadOnlyList<string> BatchOmits { get; init; } = [];
}
