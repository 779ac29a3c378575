namespace Swarm.Model;

/// <summary>
/// What a sub-campaign that a program writes may contain, together with all that it generates in turn.
/// </summary>
public sealed record ExpansionBounds
{
    /// <summary>The plugins that its activities may use. The default is <c>shell</c>.</summary>
    public IReadOnlyList<string> Plugins { get; init; } = ["shell"];

    /// <summary>
    /// The agents and <c>tag:NAME</c> placements that its activities may have. An activity without a placement gets the
    /// first. The default is empty, which allows any.
    /// </summary>
    public IReadOnlyList<string> Placements { get; init; } = [];

    /// <summary>
    /// The bundled files and folders, paths at agents and URIs at or below which its activities may read and write. The
    /// default is empty, which allows only outputs of activities.
    /// </summary>
    public IReadOnlyList<string> Data { get; init; } = [];

    /// <summary>The most activities. The default is 10,000.</summary>
    public int MaxActivities { get; init; } = Expansion.DefaultMaxItems;

    /// <summary>The most levels of sub-campaign files, this one included. The default is 1.</summary>
    public int MaxDepth { get; init; } = 1;
}
