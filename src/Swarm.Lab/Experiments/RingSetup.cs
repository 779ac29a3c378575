namespace Swarm.Lab.Experiments;

/// <summary>How the agents of a run build the rings that carry their suspicions and view votes.</summary>
/// <param name="Builder">The name of the builder, or <see cref="AllToAll"/>.</param>
/// <param name="Steps">The number of moves that the search tries.</param>
internal sealed record RingSetup(string Builder, int Steps)
{
    /// <summary>Sends them directly instead.</summary>
    internal const string AllToAll = "all-to-all";

    /// <summary>The largest swarm that always does so.</summary>
    internal const int MaxDirectAgents = 16;

    /// <summary>The choices. Perigee's links form no rings.</summary>
    internal static IReadOnlyList<string> Builders { get; } = [.. OverlaySetup.Builders.Except(["perigee"]), AllToAll];
}
