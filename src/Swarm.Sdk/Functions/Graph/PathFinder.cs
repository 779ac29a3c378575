using System.IO.Enumeration;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Code;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Graph;

/// <summary>Finds the user's files that the strings of a call name, when its step is added.</summary>
internal sealed class PathFinder
{
    private const int MaxFolderFiles = 1000;
    private const long MaxFolderBytes = 256L << 20;
    private const int MaxComparedPaths = 16;
    private const int MaxBundledBytes = 64 << 20;
    private const int MaxPathLength = 4096;

    // Beyond this, one listing of the current folder costs less than a lookup for each string.
    private const int MaxLookups = 64;

    private readonly FileUse[] _uses;
    private readonly FileVersions _versions;
    private readonly string? _results;
    private readonly bool _takesFolders;
    private readonly Dictionary<string, NamedPath[]> _known = [];

    private PathFinder(FileUse[] uses, FileVersions versions, string? results) =>
        (_uses, _versions, _results, _takesFolders) =
            (uses, versions, results, Array.Exists(uses, use => use.ReadsByName));

    private HashSet<string> Entries => field ??= [.. EntriesOf(".")];

    /// <summary>Fills the <see cref="Argument.Paths"/> of a call, if one of its functions can open a file.</summary>
    /// <param name="scope">Its campaign.</param>
    /// <param name="values">Its function, and then its arguments or its items.</param>
    /// <param name="versions">Receives the files that are to be sent.</param>
    /// <param name="list">The future of its items; null for none.</param>
    /// <returns>What it or an earlier call has listed, so that its result may name the files there.</returns>
    internal static NamedPath[] AddTo(Campaign scope, Argument[] values, FileVersions versions, Future? list = null)
    {
        FileUse[] uses =
            [.. values.SelectMany(one => one.Functions).Distinct().Select(one => FunctionCode.Of(one).Files)];
        NamedPath[] listed = [.. values.SelectMany(one => one.Futures).Append(list).OfType<Future>()
            .SelectMany(future => future.Call.Listed).Distinct()];
        if (!Array.Exists(uses, use => use.Opens || use.StartsOthers))
        {
            return listed;
        }

        values[0].Paths.UnionWith(Array.Exists(uses, use => use.ReadsByName) ? listed : []);
        PathFinder finder = new(uses, versions, scope.Root.Launch.Results);
        values[0].Paths.UnionWith(uses.SelectMany(use => use.Literals).SelectMany(finder.Find));
        values[0].Paths.UnionWith(uses.Where(use => use.ReadsByName).SelectMany(use => use.Patterns)
            .SelectMany(one => finder.Match(one.Start, one.Pattern)));
        finder.AddNamedIn(values);
        return Array.Exists(uses, use => use.Lists) ? [.. values.SelectMany(one => one.Paths).Union(listed)] : listed;
    }

    /// <summary>The same for code that Swarm cannot read, which may open any file that an argument names.</summary>
    internal static NamedPath[] AddFilesTo(Argument[] values, FileVersions versions)
    {
        new PathFinder([], versions, null).AddNamedIn(values);
        return [];
    }

    private static IEnumerable<string> EntriesOf(string folder) => !Directory.Exists(folder) ? []
        : Directory.EnumerateFileSystemEntries(folder, "*", new EnumerationOptions { AttributesToSkip = 0 })
            .Select(entry => Path.GetFileName(entry));

    // Null for a path that leaves the current folder, or is that folder.
    private static string? NameOf(string path)
    {
        string name = string.Join('/', path.Split('/').Where(part => part is not ("" or ".")));
        return path is ['/', ..] ? (name != "" && OutsidePaths.MayBeData($"/{name}") ? $"/{name}" : null)
            : RefPath.IsPlain(name) && !name.StartsWith(".swarm", StringComparison.Ordinal) ? name : null;
    }

    private void AddNamedIn(Argument[] values)
    {
        foreach (Argument value in values)
        {
            value.Paths.UnionWith(ValueTexts.In(Argument.TextOf(value.Source), _ => MaxBundledBytes).SelectMany(Find));
        }
    }

    private IEnumerable<NamedPath> Find(string text) => text.Length > MaxPathLength || text.Contains('\0') ? []
        : _known.GetValueOrDefault(text) ?? (_known[text] =
        [
            .. (Array.Exists(_uses, use => use.StartsPrograms) ? FileUse.WordsOf(text) : [text])
                .Where(word => !Array.Exists(_uses, use => use.Written.Contains(word)))
                .SelectMany(word => Take(word, [word])),
        ]);

    private NamedPath[] Match(string start, string pattern)
    {
        int cut = pattern.LastIndexOf('/', pattern.IndexOf('*')) + 1;
        (string folder, string name) = (pattern[..cut], pattern[cut..].Split('/')[0]);

        // Such a literal is the end of a path, as in path + ".idx" or dir + "/x".
        if (pattern.Contains('\0') || folder is "/" || (folder is "" or "./" && name is ['*' or '.', ..])
            || Array.Exists(_uses, use => use.Written.Contains(start)))
        {
            return [];
        }

        // The limits for comparing apply to each path, so many are compared as their folder.
        string[] paths = [.. EntriesOf(folder is "" ? "." : folder)
            .Where(entry => entry[0] != '.' && FileSystemName.MatchesSimpleExpression(name, entry, false))
            .Order(StringComparer.Ordinal).Select(entry => folder + entry)];
        return Take(start, folder is ['/', ..] && paths.Length > MaxComparedPaths ? [folder] : paths);
    }

    // An absolute path counts even if nothing is there yet, because the function opens it in place.
    private NamedPath[] Take(string text, string[] paths)
    {
        NamedPath[] found =
        [
            .. from name in paths.Where(MayExist).Select(NameOf).OfType<string>()
               let full = name is ['/', ..] ? name : Path.Join(Environment.CurrentDirectory, name)
               where name is ['/', ..] || File.Exists(full) || (_takesFolders && Directory.Exists(full)
                   && (_results is null || !RefPath.IsWithin(RealPaths.Of(_results), RealPaths.Of(full))))
               select new NamedPath(text, name, full),
        ];
        List<FileInfo> files = [];
        foreach (NamedPath path in found.Where(one => !one.IsAbsolute))
        {
            if (path.List(MaxFolderFiles - files.Count) is not { } entries || files.Count == MaxFolderFiles)
            {
                return [];
            }

            files.AddRange(entries);
        }

        if (files.Count > 1 && files.Sum(one => one.Exists ? one.Length : 0) > MaxFolderBytes)
        {
            return [];
        }

        files.ForEach(file => _versions.Add(file.FullName));
        return found;
    }

    private bool MayExist(string path) =>
        _known.Count <= MaxLookups || path is ['/', ..] or ['.', '/', ..] || Entries.Contains(path.Split('/', 2)[0]);
}
