namespace Swarm.Plugins;

/// <summary>The result of a plugin's check of this machine.</summary>
/// <param name="IsUsable">Whether the plugin works here.</param>
/// <param name="Version">The version of the tool that it drives, or its own.</param>
/// <param name="Findings">What was found or is missing, one sentence each, with the remedy.</param>
public sealed record PluginReport(bool IsUsable, string Version, IReadOnlyList<string> Findings)
{
    /// <summary>The options and limits that it supports here, one line each.</summary>
    public IReadOnlyList<string> Offers { get; init; } = [];

    /// <summary>The queues of a batch system that tells their sizes.</summary>
    internal IReadOnlyList<QueueSize> Queues { get; init; } = [];
}
