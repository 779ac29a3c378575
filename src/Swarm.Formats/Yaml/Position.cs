using Swarm.Model;

namespace Swarm.Formats.Yaml;

/// <summary>A line of a file, for messages.</summary>
/// <param name="File">The file's name as it is shown.</param>
/// <param name="Line">The line, from 1; 0 for the file or flag as a whole.</param>
internal readonly record struct Position(string File, int Line)
{
    /// <inheritdoc/>
    public override string ToString() => Printable.Of(File, 300) + (Line > 0 ? $":{Line}" : "");
}
