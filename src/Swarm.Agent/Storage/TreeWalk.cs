using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage;

/// <summary>
/// Lists the files of a directory tree. Symbolic links are followed within the boundary. Links that escape it, special
/// files and unrepresentable names are rejected.
/// </summary>
internal sealed class TreeWalk(string boundary, ErrorCode refusal)
{
    private const int MaxDepth = 128;

    private readonly string _boundary = FileCalls.RealPath(boundary) ?? boundary;
    private string? _checkedFolder;

    /// <summary>Whether to skip agents' internal and campaign folders.</summary>
    internal bool SkipsInternal { get; init; }

    /// <summary>Whether empty folders are found too.</summary>
    internal bool FindsEmptyFolders { get; init; }

    /// <summary>Is called with an entry that is about to be rejected, and may throw another error.</summary>
    internal Action<string>? BeforeRefusal { get; init; }

    /// <summary>
    /// Whether the walk so far showed the folder as it would look when mounted elsewhere: nothing was left out, and no
    /// link depends on where the folder is.
    /// </summary>
    internal bool IsRelocatable { get; private set; } = true;

    /// <summary>All files at and below a path, unordered.</summary>
    /// <param name="start">The path.</param>
    /// <param name="skips">Entries to leave out, by their path from the start.</param>
    /// <exception cref="SwarmException">An entry is rejected.</exception>
    internal IEnumerable<FoundFile> Files(string start, Predicate<string>? skips = null)
    {
        // The matches of a pattern are many starts in one folder.
        string above = Path.GetDirectoryName(start)!;
        if (start != _boundary && above != _checkedFolder)
        {
            _checkedFolder = RefPath.IsWithin(FileCalls.RealPath(above) ?? "/", _boundary)
                ? above : throw Refuse(start, "is reached through a link that leads out");
        }

        Stack<(string Path, string Below, int Depth)> open = new();
        open.Push((start, "", 0));
        while (open.TryPop(out (string Path, string Below, int Depth) next))
        {
            (string real, FileStat facts) = Resolve(next.Path);
            if (real != next.Path && IsLeftOut(_boundary, real))
            {
                IsRelocatable = false;
                continue;
            }

            if (facts.IsFile)
            {
                yield return new FoundFile(real, next.Below, facts);
                continue;
            }

            if (next.Depth == MaxDepth)
            {
                throw Refuse(next.Path, $"is nested deeper than {MaxDepth} folders, or links form a cycle");
            }

            bool isEmpty = true;
            foreach (string entry in Directory.EnumerateFileSystemEntries(real))
            {
                string below = RefPath.Join(next.Below, NameOf(entry));
                if (IsLeftOut(real, entry) || (!SkipsInternal && FolderLinks.IsLink(entry)))
                {
                    IsRelocatable = false;
                    continue;
                }

                isEmpty = false;
                if (skips?.Invoke(below) != true)
                {
                    open.Push((entry, below, next.Depth + 1));
                }
            }

            if (isEmpty && FindsEmptyFolders)
            {
                yield return new FoundFile(real, next.Below, facts);
            }
        }
    }

    private bool IsLeftOut(string from, string path) =>
        SkipsInternal && (AgentFolders.IsOwn(path[from.Length..]) || AgentFolders.EntersCampaigns(from, path));

    private (string Real, FileStat Facts) Resolve(string path)
    {
        if (path.Contains('\ufffd') && !Path.Exists(path))
        {
            throw Refuse(path, "has a name with control characters or bytes that are not UTF-8; rename it");
        }

        // A retry may succeed, so report a transient failure.
        FileStat facts = FileCalls.Stat(path, follow: false)
            ?? throw new SwarmException(
                ErrorCode.TransferFailed, $"'{Printable.Of(path)}' vanished while its folder was read");
        string real = path;
        if (facts.IsLink)
        {
            IsRelocatable &= new FileInfo(path).LinkTarget is [not '/', ..] target && !target.Split('/').Contains("..");
            real = FileCalls.RealPath(path) ?? throw Refuse(path, "is a broken link");
            facts = FileCalls.Stat(real, follow: false) ?? throw Refuse(path, "is a broken link");
            if (!RefPath.IsWithin(real, _boundary))
            {
                throw Refuse(path, $"is a link that leads out, to '{Printable.Of(real)}'; copy the file instead");
            }
        }

        return facts.IsFile || facts.IsFolder
            ? (real, facts)
            : throw Refuse(path, "is neither file nor folder (a device, a socket or a pipe); remove it");
    }

    private string NameOf(string entry)
    {
        string name = Path.GetFileName(entry);
        if (name.Any(char.IsControl) || name.Contains('\ufffd'))
        {
            throw Refuse(entry, "has a name with control characters or bytes that are not UTF-8; rename it");
        }

        return name;
    }

    private SwarmException Refuse(string path, string reason)
    {
        BeforeRefusal?.Invoke(path);
        string shown = RefPath.IsWithin(path, _boundary) && path.Length > _boundary.Length
            ? path[(_boundary.Length + 1)..]
            : path;
        return new SwarmException(refusal, $"'{Printable.Of(shown)}' {reason}");
    }
}
