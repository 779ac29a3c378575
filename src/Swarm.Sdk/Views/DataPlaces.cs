namespace Swarm.Sdk.Views;

/// <summary>The files that a data reference resolves to, and their holders.</summary>
/// <param name="Files">The files.</param>
/// <param name="Locations">The agents that hold each file.</param>
public sealed record DataPlaces(IReadOnlyList<OutputFile> Files, IReadOnlyList<DataLocation> Locations)
{
    /// <summary>The paths of the empty folders that the reference includes.</summary>
    public IReadOnlyList<string> EmptyDirectories { get; init; } = [];
}
