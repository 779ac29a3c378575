using Swarm.Model;

namespace Swarm.Plugins;

/// <summary>An input that has been staged.</summary>
/// <param name="Ref">The input's reference.</param>
/// <param name="Paths">
/// The absolute paths of its top-level files or folders: one, unless it is a whole output with several.
/// </param>
public sealed record StagedInput(DataRef Ref, IReadOnlyList<string> Paths)
{
    /// <summary>The content's digest, if the input is a single file that was fetched by digest.</summary>
    public Digest? Digest { get; init; }
}
