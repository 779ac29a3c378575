using System.IO.Enumeration;

namespace Swarm.Sdk.Wire;

/// <summary>The files of a results folder, by their paths in it. None is deleted; one can be set aside.</summary>
/// <param name="root">The folder.</param>
/// <param name="campaign">The id of the campaign that is saved there.</param>
internal sealed class ResultFolder(string root, string campaign)
{
    /// <summary>The folder with what was set aside. It is hidden, so that a glob does not find it.</summary>
    internal const string Old = KeptFiles.Folder;

    private const string ListFile = "other-files.txt";

    private readonly Lock _lock = new();

    internal string Root => root;

    /// <summary>Whether anything was there before this download.</summary>
    internal bool HadFiles { get; } = Directory.Exists(root) && Directory.EnumerateFileSystemEntries(root).Any();

    /// <summary>The folder that gets what this download sets aside.</summary>
    internal string Aside => field ??= Unused(Path.Combine(root, Old, Path.GetFileName(campaign)));

    internal string PathOf(string path) => Path.GetFullPath(Path.Combine(root, path));

    /// <summary>The file at a path, or those below it. A link counts as a file, and is not followed.</summary>
    internal string[] FilesAt(string path) => File.Exists(PathOf(path)) ? [path]
        : Directory.Exists(PathOf(path)) ? [.. Walk(PathOf(path))] : [];

    /// <summary>Whether a file is as it was saved.</summary>
    internal Task<bool> HoldsAsync(SavedResult file, CancellationToken cancellationToken) =>
        FileContent.IsAsync(PathOf(file.Path), [file.ToFile()], cancellationToken);

    /// <summary>Moves a file into <see cref="Aside"/>.</summary>
    /// <exception cref="IOException">It cannot be moved.</exception>
    internal void SetAside(string path)
    {
        lock (_lock)
        {
            string target = Unused(Path.Combine(Aside, path));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Move(PathOf(path), target);
        }
    }

    /// <summary>Removes a folder that holds nothing but folders.</summary>
    internal void RemoveIfEmpty(string path)
    {
        if (new DirectoryInfo(PathOf(path)) is { Exists: true, LinkTarget: null } folder && FilesAt(path) is [])
        {
            Array.ForEach(folder.GetDirectories(), inner => RemoveIfEmpty(RefPath.Join(path, inner.Name)));
            folder.Delete();
        }
    }

    /// <summary>Removes the folders around a path that are empty.</summary>
    internal void Prune(string path)
    {
        try
        {
            foreach (DirectoryInfo above in RefPath.WithFolders(path)
                .Select(one => new DirectoryInfo(PathOf(one))).Where(one => one is { Exists: true, LinkTarget: null })
                .TakeWhile(one => !one.EnumerateFileSystemInfos().Any()))
            {
                above.Delete();
            }
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // An empty folder does not pass for a result.
        }
    }

    /// <summary>Writes a list of paths, or without any removes the last one.</summary>
    /// <returns>Its path; null if there is none.</returns>
    internal string? List(IReadOnlyCollection<string> paths)
    {
        string list = Path.Combine(root, Old, ListFile);
        try
        {
            if (paths.Count > 0)
            {
                Directory.CreateDirectory(PathOf(Old));
                File.WriteAllLines(list, paths);
                return list;
            }

            if (File.Exists(list))
            {
                File.Delete(list);
                Prune(Old);
            }
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // The warning still counts them.
        }

        return null;
    }

    private static string Unused(string path) =>
        Enumerable.Range(1, int.MaxValue).Select(n => n == 1 ? path : $"{path}.{n}").First(one => !Path.Exists(one));

    private static bool IsLink(FileAttributes attributes) => attributes.HasFlag(FileAttributes.ReparsePoint);

    private FileSystemEnumerable<string> Walk(string folder) =>
        new(
            folder,
            (ref entry) => Path.GetRelativePath(root, entry.ToFullPath()).Replace(Path.DirectorySeparatorChar, '/'),
            new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = 0 })
        {
            ShouldIncludePredicate = (ref entry) =>
                entry.FileName is not ResultRecord.FileName && (!entry.IsDirectory || IsLink(entry.Attributes)),
            ShouldRecursePredicate = (ref entry) => !IsLink(entry.Attributes) && entry.FileName is not Old,
        };
}
