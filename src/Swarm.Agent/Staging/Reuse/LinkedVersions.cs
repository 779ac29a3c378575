using Swarm.Agent.Platform;
using Swarm.Agent.Storage;

namespace Swarm.Agent.Staging.Reuse;

/// <summary>
/// Keeps the present versions of some files by hard links, to judge them after a program has replaced them.
/// </summary>
internal sealed class LinkedVersions : IDisposable
{
    private readonly string _folder;

    /// <param name="root">The real path of a workspace.</param>
    /// <param name="found">Its files, by their names.</param>
    internal LinkedVersions(string root, SortedDictionary<string, FoundFile> found)
    {
        _folder = Path.Combine(root, "checkpoint-links");
        Dispose();
        Directory.CreateDirectory(_folder);
        foreach ((int number, (string name, FoundFile file)) in found.Index())
        {
            Files[name] = file.Stat.IsFolder ? file : file with { Path = Path.Combine(_folder, $"{number}") };
            _ = file.Stat.IsFolder || FileCalls.TryLink(file.Path, Files[name].Path);
        }
    }

    /// <summary>The files, with the paths of their links.</summary>
    internal SortedDictionary<string, FoundFile> Files { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether each file could be linked, and has not been written since it was found.</summary>
    internal bool AreUnchanged => Files.Values.All(file => file.Stat.IsFolder
        || (FileCalls.Stat(file.Path, follow: false) is { } now && VersionOf(now) == VersionOf(file.Stat)));

    /// <summary>What a write changes, and a link does not.</summary>
    internal static (ulong, long, long) VersionOf(FileStat facts) => (facts.Inode, facts.SizeBytes, facts.WrittenNanos);

    public void Dispose() => FolderRemoval.Remove(_folder);
}
