using System.Globalization;
using System.Text;
using Swarm.Sdk.Wire;

namespace Swarm.Sdk.Authoring;

/// <summary>
/// Chooses the inputs that make up a project's folder. Hidden and special files, broken links, the campaign file and
/// the results that this campaign has saved there stay behind. A folder without any of those is one input.
/// </summary>
internal sealed class ProjectFolder
{
    // A campaign bundles only files, so this one makes a folder exist that has nothing else to send.
    private const string Placeholder = ".swarm-keep";

    // Snakemake takes the time of a folder that a rule has made from this file.
    private const string FolderTime = ".snakemake_timestamp";
    private const int MaxNamed = 5;

    // How Snakemake made each output, and which outputs it did not finish.
    private static readonly string[] s_records = ["metadata", "incomplete"];

    private readonly string _root;
    private readonly string _campaign;
    private readonly string? _results;
    private readonly int _maxFiles;
    private readonly HashSet<string> _own;
    private readonly List<string> _files = [];
    private readonly List<string> _behind = [];
    private readonly List<Input> _records = [];
    private readonly StringBuilder _times = new();
    private long _sizeBytes;
    private string? _emptyFile;
    private (string File, string Path)?[]? _outside;
    private bool _isAnnounced;

    /// <param name="root">The folder.</param>
    /// <param name="campaign">The campaign.</param>
    /// <param name="without">The names of further entries of that folder that stay behind.</param>
    /// <param name="maxFiles">After more files than this, the rest is not examined.</param>
    /// <exception cref="IOException">A folder cannot be read.</exception>
    internal ProjectFolder(string root, Campaign campaign, string[]? without = null, int maxFiles = int.MaxValue)
    {
        (_root, _campaign, _maxFiles) = (root, campaign.Name, maxFiles);
        _own = File.Exists(campaign.File) ? [RealPaths.Of(Path.GetFullPath(campaign.File))] : [];
        _own.UnionWith((without ?? []).Select(name => Path.Combine(RealPaths.Of(root), name)));
        _results = campaign.Launch.Results is { } results ? RealPaths.Of(results) : null;
        if (_results is not null)
        {
            AddSavedResults(_results);
        }

        Inputs = [.. Choose("", []).Parts];
    }

    internal IReadOnlyList<Input> Inputs { get; }

    /// <summary>How many files those have, and their size.</summary>
    internal (int Files, long Bytes) Size => (_files.Count, _sizeBytes);

    /// <summary>What Snakemake decides by whether an output is up to date: the files' times and its records.</summary>
    internal IReadOnlyList<Input> History => field ??=
    [
        .. _records,
        new Input(
            GeneratedFiles.Write("value", append => append(Encoding.UTF8.GetBytes($"{_times}"))),
            EngineProjects.TimesFile).Writable(),
    ];

    /// <summary>The warning about data outside the folder; null if there is none.</summary>
    internal string? Warning => (_outside ??= [OutsidePaths.FindIn(_root, _files)])[0] is not var (file, path) ? null
        : $"the project's file '{Printable.Of(file, 100)}' names '{Printable.Of(path, 300)}', which is not sent, "
            + "and --resume does not notice its changes; name it by a relative path to a link in the project";

    /// <summary>Whether a path is in a project, also through a link, so that its engine may replace the file.</summary>
    /// <param name="root">The project's folder, without links; null for an activity that runs no project.</param>
    /// <param name="path">The path.</param>
    internal static bool Holds(string? root, string path) => root is not null
        && RefPath.WithFolders(Path.GetFullPath(path)).Any(above => RefPath.IsWithin(RealPaths.Of(above), root));

    /// <summary>Prints the size, once, before anything is read or sent.</summary>
    internal void Announce()
    {
        if (!_isAnnounced)
        {
            _isAnnounced = true;
            string behind = string.Join(", ", _behind.Take(MaxNamed).Select(name => Printable.Of(name, 80)))
                + (_behind.Count > MaxNamed ? $" and {_behind.Count - MaxNamed} more" : "");
            Console.Error.WriteLine(
                $"Project {Printable.Of(_root, 300)}: {_files.Count} file(s), {ByteSizes.Format(_sizeBytes)}."
                + (_behind.Count > 0 ? $" Not sent, because hidden, special or a broken link: {behind}." : ""));
        }
    }

    private void AddSavedResults(string folder) => _own.UnionWith(
        ResultRecord.Peek(folder).Where(file => file.Campaign == _campaign)
            .Select(file => Path.Combine(folder, file.Path))
            .Concat([Path.Combine(folder, ResultRecord.FileName), Path.Combine(folder, ResultFolder.Old)]));

    // A folder is whole if nothing in it stays behind. One that holds only results stays behind itself, so that a
    // second run has the same inputs as the first.
    private (List<Input> Parts, bool IsWhole) Choose(string folder, string[] above)
    {
        string real = RealPaths.Of(Path.Combine(_root, folder));
        string[] entries = [.. Directory.GetFileSystemEntries(real).Order(StringComparer.Ordinal)];
        if (entries.Contains(Path.Combine(real, ResultRecord.FileName)))
        {
            AddSavedResults(real);
        }

        List<Input> parts = [];
        bool isWhole = _results is null || !RefPath.IsWithin(_results, real);
        bool hasHidden = false;
        foreach (string entry in entries.TakeWhile(_ => _files.Count <= _maxFiles))
        {
            string name = RefPath.Join(folder, Path.GetFileName(entry));
            string target = new FileInfo(entry).LinkTarget is null ? entry : RealPaths.Of(entry);
            if (_own.Contains(entry))
            {
                isWhole = false;
            }
            else if (Path.GetFileName(entry) is ['.', ..] and not FolderTime
                || IsBroken(target) || SpecialFiles.Is(target) || target == real || above.Contains(target))
            {
                (isWhole, hasHidden) = (false, true);
                LeaveBehind(name, entry);
            }
            else if (Directory.Exists(target))
            {
                (List<Input> inner, bool isInnerWhole) = Choose(name, [.. above, real]);
                parts.AddRange(isInnerWhole ? [InputOf(name)] : inner);
                isWhole &= isInnerWhole;
                if (isInnerWhole)
                {
                    AddTime(name, target);
                }
            }
            else
            {
                parts.Add(InputOf(name));
                _files.Add(name);
                _sizeBytes += new FileInfo(target).Length;
                AddTime(name, target);
            }
        }

        if (parts.Count == 0 && hasHidden && folder.Length > 0)
        {
            parts.Add(new Input(_emptyFile ??= GeneratedFiles.Write("value", _ => { }), $"{folder}/{Placeholder}"));
        }

        return (parts, isWhole);
    }

    private void LeaveBehind(string name, string path)
    {
        if (Path.GetFileName(name) == ".snakemake")
        {
            _records.AddRange(
                from record in s_records
                let folder = Path.Combine(path, record)
                where Directory.Exists(folder) && Directory.EnumerateFileSystemEntries(folder).Any()
                select InputOf($"{name}/{record}"));
        }
        else if (!Path.GetFileName(name).StartsWith(".git", StringComparison.Ordinal))
        {
            _behind.Add(name);
        }
    }

    private void AddTime(string name, string path) => _times.Append(
        CultureInfo.InvariantCulture,
        $"{Math.Max(0, (File.GetLastWriteTimeUtc(path) - DateTime.UnixEpoch).Ticks) * 100}\t{name}\n");

    private static bool IsBroken(string target) => !Path.Exists(target) || new FileInfo(target).LinkTarget is not null;

    // By hand, an engine may write anywhere in its project.
    private Input InputOf(string name) => new UserFile(name, _root).As(name).Writable();
}
