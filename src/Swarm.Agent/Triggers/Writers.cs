using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Inputs;

namespace Swarm.Agent.Triggers;

/// <summary>What this agent can tell, at one moment, about the writers of a folder's data sets.</summary>
/// <param name="folder">The folder's real path.</param>
/// <param name="events">What inotify has shown.</param>
/// <param name="mayBeShared">Whether other hosts may write to its file system.</param>
internal sealed class Writers(string folder, WriterEvents events, bool mayBeShared)
{
    private ILookup<string, string> Open => field ??= OpenWriters.Below(folder)
        .Concat(events.Open.Select(path => RefPath.Join(folder, path)))
        .SelectMany(RefPath.WithFolders, (file, within) => (File: file, Within: within))
        .ToLookup(one => one.Within, one => one.File, StringComparer.Ordinal);

    /// <summary>A file of a set that is open for writing; null if none is known to be.</summary>
    internal string? FindOpenFile(DataSet set) =>
        set.Files.SelectMany(file => Open[RefPath.Join(folder, file.Path)]).FirstOrDefault();

    /// <summary>Whether a file of a set may have a writer that neither inotify nor <c>/proc</c> shows.</summary>
    internal bool MayBeUnseen(DataSet set)
    {
        try
        {
            return set.Files.Any(part => LocalFiles.Walk(RefPath.Join(folder, part.Path)).Any(file => file.Stat.IsFile
                && !events.IsFinished(RefPath.Join(part.Path, file.RelativePath)) && !HasVisibleWriters(file.Path)));
        }
        catch (Exception changed) when (changed is IOException or UnauthorizedAccessException or SwarmException)
        {
            return true;
        }
    }

    private bool HasVisibleWriters(string path) =>
        !mayBeShared && (Environment.IsPrivilegedProcess || FileCalls.OwnerOf(path)?.User == Libc.UserId());
}
