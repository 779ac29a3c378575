namespace Swarm.Agent.Storage.Ownership;

/// <summary>A folder that a trigger watches.</summary>
/// <param name="Path">Its path.</param>
/// <param name="WithSubfolders">Whether the trigger also watches the folders below it.</param>
/// <param name="Owner">The trigger's owner.</param>
internal sealed record WatchedFolder(string Path, bool WithSubfolders, string Owner)
{
    /// <summary>Whether a file at a real path would change a watched folder, if only by a new subfolder.</summary>
    internal bool IsChangedBy(string path) => RefPath.IsWithin(path, Path)
        && (WithSubfolders || path == Path
            || !Directory.Exists(RefPath.Join(Path, path[Path.Length..].TrimStart('/').Split('/')[0])));
}
