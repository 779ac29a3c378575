namespace Swarm.Model;

/// <summary>A campaign bundles only files, so an empty file of a reserved name stands for an empty folder.</summary>
internal static class EmptyFolders
{
    private const string Suffix = "/.swarm-empty-folder";

    /// <summary>The path of the file that stands for a folder.</summary>
    internal static string MarkerOf(string folder) => folder + Suffix;

    /// <summary>The folder that a bundled path stands for; null if it is a file.</summary>
    internal static string? FolderOf(string path) =>
        path.EndsWith(Suffix, StringComparison.Ordinal) ? path[..^Suffix.Length] : null;
}
