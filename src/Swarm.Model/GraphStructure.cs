namespace Swarm.Model;

/// <summary>The validated activities of a campaign, with their edges and ranks.</summary>
internal sealed record GraphStructure(
    ForkingList<ActivitySpec> Activities,
    ForkingMap<string, int> Indexes,
    AdjacencyList Parents,
    AdjacencyList Children,
    ForkingList<long> Ranks,
    ForkingMap<string, string> ResultOwners);
