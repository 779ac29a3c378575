namespace Swarm.Sdk.Authoring;

/// <summary>Resolves the links in a path of the submitting machine.</summary>
internal static class RealPaths
{
    private const int MaxLinks = 40;

    /// <summary>The path without links. It need not exist.</summary>
    internal static string Of(string path, int links = MaxLinks)
    {
        path = Path.TrimEndingDirectorySeparator(path);
        if (Path.GetDirectoryName(path) is not { } parent)
        {
            return path;
        }

        string above = Of(parent, links);
        string here = Path.GetFullPath(Path.Combine(above, Path.GetFileName(path)));
        return links > 0 && new FileInfo(here).LinkTarget is { } target
            ? Of(Path.Combine(above, target), links - 1) : here;
    }
}
