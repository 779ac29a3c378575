using Swarm.Agent.Platform;

namespace Swarm.Agent.Staging.Inputs;

/// <summary>A file to stage in an attempt's working directory.</summary>
/// <param name="Target">Its path relative to the working directory.</param>
/// <param name="Digest">Its blob; null if it comes from a local path.</param>
/// <param name="SizeBytes">Its length.</param>
/// <param name="Executable">Whether it is made executable.</param>
/// <param name="LocalPath">The absolute source path, or null.</param>
internal sealed record PlannedFile(
    string Target, Digest? Digest, long SizeBytes, bool Executable, string? LocalPath = null)
{
    /// <summary>The source's modification time, in nanoseconds since 1970.</summary>
    internal long WrittenNanos { get; init; }

    /// <summary>Whether it is an empty folder; its digest is then that of no bytes.</summary>
    internal bool IsDirectory { get; init; }

    /// <summary>Its <see cref="OutputFile.WriteOrder"/> in the list that it comes from.</summary>
    internal int WriteOrder { get; init; }

    /// <summary>The local file or folder of its whole input, if a mount of that shows exactly the input.</summary>
    internal string? MountSource { get; init; }

    /// <summary>Whether the file at <see cref="LocalPath"/> still has this size and modification time.</summary>
    internal bool IsSourceUnchanged() => FileCalls.Stat(LocalPath!, follow: false) is { } now
        && (now.SizeBytes, now.WrittenNanos) == (SizeBytes, WrittenNanos);

    /// <summary>An entry of a list, placed at a path.</summary>
    internal static PlannedFile Of(OutputFile file, string target, ActivityInput input) =>
        new(target, file.Digest, file.SizeBytes, !file.IsDirectory && (input.Executable || file.Executable))
        {
            IsDirectory = file.IsDirectory,
            WriteOrder = file.WriteOrder,
        };
}
