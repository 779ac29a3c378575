using Swarm.Model;

namespace Swarm.Plugins;

/// <summary>A file in external storage, as its listing describes it.</summary>
/// <param name="Path">The path below the listed location; empty if the location is the file.</param>
/// <param name="SizeBytes">The size, or -1 if unknown.</param>
public sealed record RemoteFile(string Path, long SizeBytes)
{
    /// <summary>
    /// A value that changes when the file does, such as a modification time or entity tag. Empty if there is none; a
    /// partial download cannot be validated then, so the file is always fetched whole.
    /// </summary>
    public string Version { get; init; } = "";

    /// <summary>The digest, if the storage reports one.</summary>
    public Digest? Digest { get; init; }

    /// <summary>Whether it may be executed.</summary>
    public bool Executable { get; init; }
}
