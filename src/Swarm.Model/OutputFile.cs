namespace Swarm.Model;

/// <summary>One output file of an activity.</summary>
/// <param name="Path">
/// The declared output that it belongs to, followed by the rest of its path, separated by '/'. The path never escapes
/// that output.
/// </param>
/// <param name="SizeBytes">Its size.</param>
/// <param name="Digest">The digest of its content.</param>
/// <param name="Executable">Whether it is executable.</param>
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
