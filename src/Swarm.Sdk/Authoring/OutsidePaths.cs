using System.Text.RegularExpressions;

namespace Swarm.Sdk.Authoring;

/// <summary>Finds the data of this machine that a project names by a path outside its folder.</summary>
internal static partial class OutsidePaths
{
    private const int MaxFiles = 200;
    private const int MaxFileBytes = 1 << 20;
    private const int MaxLookupsPerFile = 50;

    private static readonly string[] s_endings =
        ["nakefile", ".smk", ".cwl", ".yaml", ".yml", ".json", ".tsv", ".csv"];

    /// <summary>Whether an absolute path may be data. Programs and the system's files are the host's own.</summary>
    internal static bool MayBeData(string text) => text.Split('/') is ["", var top, ..]
        && top is not ("bin" or "sbin" or "usr" or "etc" or "dev" or "proc" or "sys");

    /// <summary>The first such path in the project's workflows and settings; null if there is none.</summary>
    /// <param name="root">The project's folder.</param>
    /// <param name="files">Its files, by their paths from there.</param>
    internal static (string File, string Path)? FindIn(string root, IEnumerable<string> files)
    {
        foreach (string file in files.Where(name => s_endings.Any(end => name.EndsWith(end, StringComparison.Ordinal)))
            .OrderBy(name => name.Count(c => c == '/')).Take(MaxFiles))
        {
            FileInfo text = new(RealPaths.Of(Path.Combine(root, file)));
            string folder = Path.Combine(root, Path.GetDirectoryName(file)!);
            if (text.Length is > 0 and <= MaxFileBytes && Paths().Matches(File.ReadAllText(text.FullName))
                .Select(match => match.Groups["path"].Value).Distinct().Take(MaxLookupsPerFile)
                .FirstOrDefault(path => IsOutside(path, root, folder)) is { } found)
            {
                return (file, found);
            }
        }

        return null;
    }

    // Snakemake's data paths start at the project, and its includes and all paths of CWL at the file that has them.
    private static bool IsOutside(string path, string root, string folder)
    {
        if (path[0] == '/')
        {
            return MayBeData(path) && path.Trim('/').Contains('/') && Path.Exists(path);
        }

        string[] found = [.. new[] { root, folder }.Select(start => Path.GetFullPath(path, start)).Where(Path.Exists)];
        return found.Length > 0 && !found.Any(one => RefPath.IsWithin(one.TrimEnd('/'), root));
    }

    // A wildcard ends the path, which leaves its folder.
    [GeneratedRegex("""(?<=^|[\s"'=,\[(]|file://)(?<path>(/|\.\./)[\w./+@-]*\w/?)""", RegexOptions.Multiline)]
    private static partial Regex Paths();
}
