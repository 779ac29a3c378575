namespace Swarm.Model;

/// <summary>One file that an activity left behind.</summary>
/// <param name="Path">
/// Where it belongs: the declared output it came from and the rest of its path, with '/' between, never leaving it.
/// </param>
/// <param name="SizeBytes">Its length.</param>
/// <param name="Digest">The digest of its content.</param>
/// <param name="Executable">Whether it may be executed.</param>
public sealed record OutputFile(string Path, long SizeBytes, Digest Digest, bool Executable)
{
    private static readonly Digest s_noContent = Digest.Of([]);

    /// <summary>Whether the entry is an empty folder. Its length is 0 and its digest that of no bytes.</summary>
    public bool IsDirectory { get; init; }

    /// <summary>
    /// Its rank by modification time within its manifest: a file with a higher rank was written later. 0 for the
    /// earliest files, and for all files if the order is unknown.
    /// </summary>
    public int WriteOrder { get; init; }

    /// <summary>The entry for an empty folder.</summary>
    public static OutputFile EmptyDirectory(string path) => new(path, 0, s_noContent, false) { IsDirectory = true };
}
