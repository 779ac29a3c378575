namespace Swarm.Model;

/// <summary>The validated activities of a campaign, with their edges and ranks.</summary>
internal sealed record GraphStructure(
    ForkingList<ActivitySpec> Activities,
    ForkingMap<string, int> Indexes,
    AdjacencyList Parents,
    AdjacencyList Children,
    ForkingList<long> Ranks)
{
    /// <summary>The activity that saves a result at each place; null until the graph has grown.</summary>
    public ForkingMap<string, string>? ResultOwners { get; init; }
}
