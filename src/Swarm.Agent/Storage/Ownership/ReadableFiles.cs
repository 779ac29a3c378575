namespace Swarm.Agent.Storage.Ownership;

/// <summary>What a user may read at and below a path.</summary>
/// <param name="Files">The files and empty folders.</param>
/// <param name="Omitted">How many files are left out because they belong to other users.</param>
/// <param name="IsMountable">Whether a mount of the path shows these files, and never any others.</param>
internal sealed record ReadableFiles(IReadOnlyList<FoundFile> Files, int Omitted, bool IsMountable)
{
    /// <summary>Everything at and below a real path, except agents' internal and campaign folders.</summary>
    /// <exception cref="SwarmException">An entry is a special file, or a file vanished.</exception>
    internal static ReadableFiles All(string start)
    {
        TreeWalk walk = WalkOf(start, null);
        return new ReadableFiles([.. walk.Files(start)], 0, walk.IsRelocatable);
    }

    /// <summary>The walk that finds them.</summary>
    internal static TreeWalk WalkOf(string start, Action<string>? beforeRefusal) => new(start, ErrorCode.BadReference)
    {
        SkipsInternal = true,
        FindsEmptyFolders = true,
        BeforeRefusal = beforeRefusal,
    };

    /// <summary>Says that a folder lacks some files, as a clause.</summary>
    internal static string DescribeOmitted(DataRef folder, int count) =>
        $"'{Printable.Of(folder.Redacted, 200)}' is read without {(count == 1 ? "a file" : $"{count} files")} of "
        + "other users; an operator can share the folder to read and write, with 'data' in a further 'allow' rule";
}
