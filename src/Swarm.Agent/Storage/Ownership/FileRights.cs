using Swarm.Agent.Platform;
using Swarm.Core.Authorisation;

namespace Swarm.Agent.Storage.Ownership;

/// <summary>
/// Decides what a <see cref="CampaignOwner.IsConfined"/> user may do with files, for one listing or publication
/// (docs/reference/authorisation.md#colleagues). It is not thread-safe.
/// </summary>
/// <param name="user">The user.</param>
/// <param name="owners">Who published each file.</param>
/// <param name="roots">
/// The real paths of the agent's root, first, and of the other folders that it serves. No mode above them counts.
/// </param>
/// <param name="opened">The real paths of the folders in which other rules decide.</param>
/// <param name="watched">The folders, by their real paths, that other users' triggers watch.</param>
internal sealed class FileRights(
    CampaignOwner user, FileOwners owners, string[] roots, string[] opened, WatchedFolder[] watched)
{
    private const int OthersRead = 0x4;
    private const int OthersSearch = 0x1;

    private readonly Dictionary<string, int> _modes = new(StringComparer.Ordinal);

    /// <summary>The refusal of a destination in a folder that another user watches.</summary>
    internal static SwarmException Watched(CampaignOwner user, string path, string watcher, string folder) => Refusal(
        user,
        $"nothing can be added at '{path}', because a trigger of {watcher} watches '{folder}'",
        "publish elsewhere, or ask an operator to");

    /// <summary>The user's own files at and below a real path, and those of the operator.</summary>
    /// <exception cref="SwarmException">One of the operator's is closed to others.</exception>
    internal ReadableFiles List(string start)
    {
        if (IsOpened(start))
        {
            return ReadableFiles.All(start);
        }

        // The walk's own refusal names the entry.
        TreeWalk walk = ReadableFiles.WalkOf(start, path => RequireOpen(ClosedAbove(path, start)));
        List<FoundFile> files = [];
        int omitted = 0;
        foreach (FoundFile file in walk.Files(start))
        {
            FileOwner? owner = owners.Find(file.Path, file.Stat);
            if (owner?.Name == user.Name || IsOpened(file.Path))
            {
                files.Add(file);
            }
            else if (owner is { IsOperator: false })
            {
                omitted++;
            }
            else if ((ClosedAbove(file.Path, start) ?? ClosedItself(file)) is not { } closed)
            {
                files.Add(file);
            }
            else if (file.Stat.IsFile || file.Path == start)
            {
                // A closed empty folder is left out, because it has no record and may well be another user's.
                RequireOpen(closed);
            }
        }

        // A mounted folder would also show the files that arrive later.
        return new ReadableFiles(files, omitted, IsMountable: files is [{ Stat.IsFile: true, RelativePath: "" }]);
    }

    /// <summary>The same for a path that the user has named.</summary>
    /// <exception cref="SwarmException">Also if all of it belongs to other users.</exception>
    internal ReadableFiles Read(string start) => List(start) is { Files.Count: > 0 } found ? found
        : throw Refusal($"'{Shown(start)}' belongs to another user", "ask an operator to");

    /// <summary>Whether the modes let the user see the name of a path in a listing of a folder above it.</summary>
    internal bool MayList(string path, string start) => IsOpened(path) || ClosedAbove(path, start) is null;

    /// <summary>Requires that the user may add a file or folder at a real path, or replace the one there.</summary>
    /// <exception cref="SwarmException">Another user watches the folder, or the file is not the user's.</exception>
    internal void RequireWritable(string path)
    {
        if (IsOpened(path))
        {
            return;
        }

        if (Array.Find(watched, folder => folder.IsChangedBy(path)) is { } folder)
        {
            throw Watched(user, Shown(path), folder.Owner, Shown(folder.Path));
        }

        if (FileCalls.Stat(path, follow: false) is { IsFolder: false } there
            && !(FileCalls.MayRead(path) && owners.Find(path, there)?.Name == user.Name))
        {
            throw Refusal(
                $"'{Shown(path)}' exists, and {user} may replace only their own files",
                "publish under another name, or ask an operator to");
        }
    }

    private bool IsOpened(string path) => Array.Exists(opened, folder => RefPath.IsWithin(path, folder));

    private void RequireOpen(string? closed)
    {
        if (closed is not null)
        {
            (string what, string command) =
                closed == roots[0] ? ("the agent's root", "chmod o+rx") : ($"'{Shown(closed)}'", "chmod -R o+rX");
            throw Refusal(
                $"{user} may not read {what}, whose mode closes it to others",
                $"ask an operator to run '{command}' on it, or to");
        }
    }

    private static string? ClosedItself(FoundFile file) => (file.Stat.Mode & OthersRead) == 0 ? file.Path : null;

    // The highest folder above a path that others may not enter, or may not list if it is part of the listing.
    private string? ClosedAbove(string path, string start)
    {
        string? closed = null;
        for (string at = path; !roots.Contains(at) && Path.GetDirectoryName(at) is { } folder; at = folder)
        {
            int needed = RefPath.IsWithin(folder, start) ? OthersRead | OthersSearch : OthersSearch;
            if (!_modes.TryGetValue(folder, out int mode))
            {
                _modes[folder] = mode = FileCalls.Stat(folder, follow: false)?.Mode ?? 0;
            }

            closed = (mode & needed) == needed ? closed : folder;
        }

        return closed;
    }

    private string Shown(string path) => Printable.Of(
        path == roots[0] ? "." : RefPath.IsWithin(path, roots[0]) ? path[(roots[0].Length + 1)..] : path, 200);

    private SwarmException Refusal(string why, string remedy) => Refusal(user, why, remedy);

    private static SwarmException Refusal(CampaignOwner user, string why, string remedy) =>
        new(
            ErrorCode.NotAllowed,
            $"{why}; {remedy} add a further 'allow' rule with the folder as 'data', which lets {user.Name} read and "
            + "replace every file in it");
}
