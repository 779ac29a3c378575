using Swarm.Sdk.Wire;

namespace Swarm.Sdk.Authoring;

/// <summary>
/// Chooses the inputs that make up a project's folder. Hidden files, broken links, the campaign file and the results
/// that this campaign has saved there stay behind. A folder without any of those is one input.
/// </summary>
internal sealed class ProjectFolder
{
    // A campaign bundles only files, so this one makes a folder exist that has nothing else to send.
    private const string Placeholder = ".swarm-keep";

    private readonly string _root;
    private readonly string _campaign;
    private readonly string? _results;
    private readonly HashSet<string> _own;
    private int _files;
    private int _behind;
    private long _sizeBytes;
    private string? _emptyFile;
    private bool _isAnnounced;

    /// <exception cref="IOException">A folder cannot be read.</exception>
    internal ProjectFolder(string root, Campaign campaign)
    {
        (_root, _campaign) = (root, campaign.Name);
        _own = File.Exists(campaign.File) ? [RealPaths.Of(Path.GetFullPath(campaign.File))] : [];
        _results = campaign.Launch.Results is { } results ? RealPaths.Of(results) : null;
        if (_results is not null)
        {
            AddSavedResults(_results);
        }

        Inputs = [.. Choose("", []).Parts];
    }

    internal IReadOnlyList<Input> Inputs { get; }

    /// <summary>Prints the size, once, before anything is read or sent.</summary>
    internal void Announce()
    {
        if (!_isAnnounced)
        {
            _isAnnounced = true;
            Console.Error.WriteLine(
                $"Project {Printable.Of(_root, 300)}: {_files} file(s), {ByteSizes.Format(_sizeBytes)}"
                + (_behind > 0 ? $", without {_behind} hidden file(s), hidden folder(s) or broken link(s)." : "."));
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
        foreach (string entry in entries)
        {
            string name = RefPath.Join(folder, Path.GetFileName(entry));
            string target = new FileInfo(entry).LinkTarget is null ? entry : RealPaths.Of(entry);
            if (_own.Contains(entry))
            {
                isWhole = false;
            }
            else if (Path.GetFileName(entry)[0] == '.' || IsBroken(target) || target == real || above.Contains(target))
            {
                (isWhole, hasHidden, _behind) = (false, true, _behind + 1);
            }
            else if (Directory.Exists(target))
            {
                (List<Input> inner, bool isInnerWhole) = Choose(name, [.. above, real]);
                parts.AddRange(isInnerWhole ? [InputOf(name)] : inner);
                isWhole &= isInnerWhole;
            }
            else
            {
                parts.Add(InputOf(name));
                (_files, _sizeBytes) = (_files + 1, _sizeBytes + new FileInfo(target).Length);
            }
        }

        if (parts.Count == 0 && hasHidden && folder.Length > 0)
        {
            parts.Add(new Input(_emptyFile ??= GeneratedFiles.Write("value", _ => { }), $"{folder}/{Placeholder}"));
        }

        return (parts, isWhole);
    }

    private static bool IsBroken(string target) => !Path.Exists(target) || new FileInfo(target).LinkTarget is not null;

    // By hand, an engine may write anywhere in its project.
    private Input InputOf(string name) => new UserFile(name, _root).As(name).Writable();
}
