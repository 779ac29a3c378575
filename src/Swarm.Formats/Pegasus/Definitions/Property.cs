using Swarm.Formats.Yaml;

namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>One Pegasus property, and the folder against which a path in its value is resolved.</summary>
internal sealed record Property(string Key, string Value, Position At, string Folder)
{
    /// <summary>Whether a catalog that it names comes after those beside the workflow.</summary>
    internal bool IsFallback { get; init; }
}
