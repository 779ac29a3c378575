using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Staging.Outputs;

/// <summary>
/// Handles outputs that are mounted inputs, through a symbolic link or a renamed folder. The program saw the original
/// there, but the agent finds its empty placeholder.
/// </summary>
internal sealed class MountedOutputs(InputLayout inputs, DiskContentStore store)
{
    private readonly HashSet<string> _originals = [];

    /// <summary>The files that the program saw in place of one that was found.</summary>
    internal IEnumerable<(FoundFile File, string Path)> Resolve((FoundFile File, string Path) found)
    {
        if (inputs.Mounts.FirstOrDefault(mount => mount.HasPlaceholder(found.File.Stat)) is not { Source: var source })
        {
            return [found];
        }

        FoundFile[] files =
            [.. new TreeWalk(source, ErrorCode.OutputRejected) { FindsEmptyFolders = true }.Files(source)];
        _originals.UnionWith(files.Where(file => file.Stat.IsFile).Select(file => file.Path));
        return files.Select(file => (file, RefPath.Join(found.Path, file.RelativePath)));
    }

    /// <summary>Replaces the originals by copies, because storing a file changes its time and mode.</summary>
    internal async ValueTask CopyAsync((FoundFile File, string Path)[] found, CancellationToken cancellationToken)
    {
        foreach (int i in Enumerable.Range(0, found.Length).Where(i => _originals.Contains(found[i].File.Path)))
        {
            string copy = Path.Combine(inputs.Workspace.Root, $"output-{Guid.NewGuid():N}");
            await store.CopyAsync(found[i].File.Path, copy, cancellationToken);
            found[i].File = found[i].File with { Path = copy };
        }
    }
}
