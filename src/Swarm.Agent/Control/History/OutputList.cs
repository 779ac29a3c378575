namespace Swarm.Agent.Control.History;

/// <summary>The files of a manifest, indexed so that each of many readers finds its own quickly.</summary>
internal sealed class OutputList(IReadOnlyList<OutputFile> entries)
{
    private ILookup<string, OutputFile>? _byFolder;

    internal static OutputList Empty { get; } = new([]);

    /// <summary>The files and empty folders.</summary>
    internal IReadOnlyList<OutputFile> Entries => entries;

    internal IEnumerable<OutputFile> Files => entries.Where(file => !file.IsDirectory);

    /// <summary>The entries at or below a path; all for the empty path.</summary>
    internal OutputFile[] Within(string path) => path.Length == 0 ? [.. entries] :
    [
        .. (_byFolder ??= entries.SelectMany(file => RefPath.WithFolders(file.Path), (file, folder) => (file, folder))
            .ToLookup(one => one.folder, one => one.file))[path],
    ];

    /// <summary>The files that an input selects. As in staging, it may leave out the declared output's name.</summary>
    internal IEnumerable<OutputFile> SelectedBy(string path) => entries
        .Select(file => RefPath.Join(file.Path.Split('/')[0], path)).Distinct().Prepend(path)
        .Select(Within).FirstOrDefault(found => found.Length > 0, []).Where(file => !file.IsDirectory);
}
