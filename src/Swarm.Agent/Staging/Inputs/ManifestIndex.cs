namespace Swarm.Agent.Staging.Inputs;

/// <summary>The files of a manifest, of which a reader selects some without looking at the others.</summary>
internal sealed class ManifestIndex(IReadOnlyList<OutputFile> files)
{
    private ILookup<string, OutputFile>? _byPath;
    private ILookup<string, OutputFile>? _byInnerPath;
    private int _held;

    internal IReadOnlyList<OutputFile> Files => files;

    /// <summary>Its entries that are empty folders.</summary>
    internal IReadOnlyList<OutputFile> EmptyFolders { get; } = [.. files.Where(file => file.IsDirectory)];

    /// <summary>The files at or below a path.</summary>
    internal IEnumerable<OutputFile> Within(string path) =>
        path.Length == 0 ? files : (_byPath ??= Index(file => file.Path))[path];

    /// <summary>The first top folder that contains a path; null if none does.</summary>
    internal string? TopOf(string path)
    {
        _byInnerPath ??= Index(file => file.Path.Split('/', 2) is [_, string inner] ? inner : "");
        return _byInnerPath[path].FirstOrDefault()?.Path.Split('/')[0];
    }

    /// <summary>
    /// Whether each file has been found in the store. A call continues where the last one stopped, so it misses an
    /// eviction. The answer only affects bids.
    /// </summary>
    internal bool WereAllHeld(Predicate<Digest> isHeld)
    {
        int held = _held;
        while (held < files.Count && isHeld(files[held].Digest))
        {
            held++;
        }

        _held = held;
        return held == files.Count;
    }

    private ILookup<string, OutputFile> Index(Func<OutputFile, string> pathOf) => files
        .SelectMany(file => RefPath.WithFolders(pathOf(file)), Tuple.Create)
        .ToLookup(pair => pair.Item2, pair => pair.Item1, StringComparer.Ordinal);
}
