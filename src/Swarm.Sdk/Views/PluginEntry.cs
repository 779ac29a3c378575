namespace Swarm.Sdk.Views;

/// <summary>A plugin of an agent.</summary>
/// <param name="Name">The plugin's name.</param>
/// <param name="Description">A one-line description.</param>
/// <param name="Version">The version found.</param>
/// <param name="IsUsable">Whether the plugin works on that agent.</param>
/// <param name="Findings">The results of its check, one sentence each.</param>
public sealed record PluginEntry(
    string Name, string Description, string Version, bool IsUsable, IReadOnlyList<string> Findings)
{
    /// <summary>The options and limits that it supports on that agent, one line each.</summary>
    public IReadOnlyList<string> Offers { get; init; } = [];

    /// <summary>Whether it moves data instead of running activities.</summary>
    public bool IsMover { get; init; }
}
