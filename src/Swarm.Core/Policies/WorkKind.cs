namespace Swarm.Core.Policies;

/// <summary>
/// The context of the bandit. It includes the owner, so that one user's failures do not move another's work.
/// </summary>
/// <param name="Owner">The campaign's owner.</param>
/// <param name="Plugin">The plugin.</param>
/// <param name="Name">The pattern of the activities' names; empty for the first runs of all kinds together.</param>
internal readonly record struct WorkKind(string Owner, string Plugin, string Name)
{
    internal static WorkKind Of(string owner, CampaignGraph graph, int index)
    {
        ActivityKinds kinds = ActivityKinds.Of(graph);
        (string name, string plugin) = kinds.All[kinds.IndexOf(index)];
        return new WorkKind(owner, plugin, name);
    }

    /// <summary>The context that stands in while an agent has not run this kind.</summary>
    internal WorkKind AnyNew => this with { Name = "" };
}
