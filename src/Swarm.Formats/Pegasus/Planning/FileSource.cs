using Swarm.Model;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Where an activity gets a file.</summary>
/// <param name="Ref">The file.</param>
internal sealed record FileSource(DataRef Ref)
{
    /// <summary>The copies to try if it cannot be fetched.</summary>
    public IReadOnlyList<DataRef.Uri> Mirrors { get; init; } = [];

    internal ActivityInput As(string name, bool isExecutable = false) =>
        new(Ref, name, isExecutable) { Mirrors = Mirrors };
}
