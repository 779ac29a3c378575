using Swarm.Formats.Yaml;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>
/// The copies of an input file, a stageable program or an image, in the order in which they are tried.
/// </summary>
internal sealed record Replica(IReadOnlyList<PhysicalFile> Copies, Digest? Checksum, Position At)
{
    public IReadOnlyDictionary<string, string> Metadata { get; init; } = Annotations.None.Metadata;
}
