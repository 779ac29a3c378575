namespace Swarm.Analysis.Provenance;

/// <summary>The distinct files of a lineage, each with a unique, percent-encoded name.</summary>
internal sealed class FileTable
{
    private readonly Dictionary<(RunId?, string, Digest?), string> _names = [];
    private readonly List<LineageFile> _files = [];

    /// <summary>Names the files. A second file with the same name, such as an edited script, gets a suffix.</summary>
    internal FileTable(Lineage lineage, Func<LineageFile, string> nameOf)
    {
        HashSet<string> taken = [];
        foreach (LineageFile file in lineage.Runs.SelectMany(run => run.Outputs)
            .Concat(lineage.Runs.SelectMany(run => run.Inputs)).DistinctBy(file => file.Key))
        {
            string name = nameOf(file);
            _names[file.Key] = taken.Add(name) ? name : $"{name}%20{_files.Count}";
            _files.Add(file);
        }
    }

    internal IReadOnlyList<LineageFile> All => _files;

    internal string this[LineageFile file] => _names[file.Key];

    /// <summary>
    /// The file that a reused output is a copy of; null if it is not reused or its origin has changed.
    /// </summary>
    internal string? OriginOf(LineageRun run, LineageFile output) =>
        run.ReusedFrom is { } origin ? _names.GetValueOrDefault((origin, output.Path, output.Digest)) : null;
}
