namespace Swarm.Agent.Storage;

/// <summary>A file on disk and its position in the order in which files were written.</summary>
/// <param name="Name">Its path from <see cref="Folder"/>.</param>
/// <param name="Digest">Its content.</param>
/// <param name="Level">Files of a higher level were written later; 0 for data that no activity wrote.</param>
/// <param name="Group">Files of one level and different groups have no known order.</param>
/// <param name="Rank">Within a group, files of a higher rank were written later.</param>
internal sealed record OrderedFile(string Name, Digest Digest, int Level, int Group, int Rank)
{
    /// <summary>The start of its path, which many files can share; empty if the name is absolute.</summary>
    internal string Folder { get; init; } = "";

    /// <summary>Its absolute path.</summary>
    internal string Path => System.IO.Path.Join(Folder, Name);

    /// <summary>Its size and modification time if it is a new copy without other links; otherwise null.</summary>
    internal (long SizeBytes, long WrittenNanos)? PrivateCopy { get; init; }

    /// <summary>Whether others may be reading it, so that it must be replaced atomically.</summary>
    internal bool IsVisible { get; init; }
}
