using System.IO.Enumeration;
using System.Text;
using System.Text.RegularExpressions;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Staging.Outputs;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Ownership;
using Swarm.Core.Messages;

namespace Swarm.Agent.Triggers;

/// <summary>Groups what is in a watched folder into data sets, whether or not they have fired.</summary>
/// <param name="terms">The trigger's terms.</param>
/// <param name="folder">The folder's real path.</param>
/// <param name="findOwn">Gives the record of a file that the trigger's campaigns published at a real path.</param>
internal sealed partial class DataSetFinder(
    TriggerTerms terms, string folder, Func<string, FileStat, OwnedFile?> findOwn)
{
    /// <summary>The fault of a file or folder that the agent may not read.</summary>
    internal const string Unreadable = "it cannot be read; make it readable for the agent's user";

    private const int GroupAndOthers = 0x3f;

    private static readonly string[] s_partial = [".part", ".partial", ".filepart", ".crdownload", ".tmp"];
    private static readonly EnumerationOptions s_all = new() { AttributesToSkip = 0, IgnoreInaccessible = false };

    private readonly OutputGlob _glob = new(terms.Pattern + (RefPath.BaseName(terms.Pattern) == "**" ? "/*" : ""));
    private readonly string[] _temporary = [.. s_partial.Append("~").Where(end => !Ends(terms.Pattern, end))];
    private readonly string[] _suffixes = terms.Sets is { AreFolders: false } sets ? sets.Suffixes.Split(',') : [];
    private readonly string _marker = terms.Sets?.Marker ?? "";
    private readonly bool _takesFolders = terms.Sets is { AreFolders: true };

    internal string Folder => folder;

    /// <summary>Whether changes in subfolders matter.</summary>
    internal bool IsRecursive => terms.WatchesSubfolders;

    // A word or a number, as in ".env.sample", is unlikely to be random.
    [GeneratedRegex(@"^\..+\.(?![a-z]{6}|[0-9]{6})[A-Za-z0-9]{6}$")]
    private static partial Regex RsyncName { get; }

    /// <summary>The key of the set that a path would belong to; null for none.</summary>
    internal string? KeyOf(string path)
    {
        // A pattern for hidden files would match those that the agent is publishing.
        if (path.Contains(AgentFolders.Hidden, StringComparison.Ordinal) && AgentFolders.IsOwn(path))
        {
            return null;
        }

        if (_suffixes.Length > 0)
        {
            string? suffix = _suffixes.Where(end => Ends(path, end)).MaxBy(end => end.Length);
            string? stem = suffix is null ? null : path[..^suffix.Length];
            return stem is not null && _suffixes.Any(end => IsMatch(stem + end)) ? stem : null;
        }

        string? key = (_takesFolders ? RefPath.WithFolders(path) : [path]).LastOrDefault(IsMatch);
        return key is null || _temporary.Any(end => Ends(key, end)) ? null : key;
    }

    /// <summary>Whether a path is a file that the trigger's own campaigns have published.</summary>
    internal bool IsOwn(string path) => Stat(path) is { } stat && findOwn(RefPath.Join(folder, path), stat) is not null;

    /// <summary>Whether a path is a folder in which there can be sets. Links are not followed.</summary>
    internal bool MayHoldSets(string path) => MayMatchBelow(path) && Stat(path) is { IsFolder: true };

    /// <summary>Whether there could be sets below a path if it were a folder.</summary>
    internal bool MayMatchBelow(string path) =>
        _glob.Test(path).MayMatchBelow && !(_takesFolders && _glob.Covers(path));

    /// <summary>The sets below a path, and null for every other entry, so that the caller can pause anywhere.</summary>
    /// <exception cref="IOException">The watched folder cannot be listed.</exception>
    internal IEnumerable<DataSet?> List(string start = "")
    {
        Stack<string> open = new([start]);
        while (open.TryPop(out string? parent))
        {
            FileSystemEnumerable<(string, bool)>? entries = TryOpen(parent);
            if (entries is null)
            {
                yield return Stat(parent) is { } stat ? Skipped(parent, stat, Unreadable) : null;
                continue;
            }

            foreach ((string name, bool isFolder) in entries)
            {
                string path = RefPath.Join(parent, name);
                if (isFolder && name == "lost+found")
                {
                    continue;
                }

                if (isFolder && MayHoldSets(path))
                {
                    open.Push(path);
                }
                else
                {
                    yield return ExamineEntry(path, isFolder);
                }
            }
        }
    }

    /// <summary>A set as it is now; null if there is none.</summary>
    internal DataSet? Examine(string key)
    {
        if (_suffixes.Length > 0)
        {
            return ExamineStem(key);
        }

        return Stat(key) switch
        {
            null => null,
            { IsFolder: true } stat => _takesFolders ? ExamineFolder(key, stat) : null,
            { IsFile: true } stat => _takesFolders ? null : new DataSet(key, [Describe(key, stat)]),
            { } stat => Skipped(key, stat, "it is a link or a special file; put the data itself there") with
            {
                IsSpecial = true,
            },
        };
    }

    private static bool Ends(string text, string end) => text.EndsWith(end, StringComparison.Ordinal);

    // rsync writes to a private ".NAME.XXXXXX", and with --delay-updates collects the files in ".~tmp~".
    private static bool IsTemporary(FoundFile file) => s_partial.Any(end => Ends(file.RelativePath, end))
        || file.RelativePath.Contains(".~tmp~/", StringComparison.Ordinal)
        || ((file.Stat.Mode & GroupAndOthers) == 0 && RsyncName.IsMatch(RefPath.BaseName(file.RelativePath)));

    private static ulong Hash(string text) => Digest.Of(Encoding.UTF8.GetBytes(text)).Prefix;

    // The mark leaves out the change time, so that a new permission or a hard link does not make a file new.
    private static TriggerFile Describe(string path, FileStat stat) =>
        new(path, stat.ChangedNanos, MarkOf(path, stat.SizeBytes, stat.WrittenNanos));

    private static ulong MarkOf(string path, long sizeBytes, long writtenNanos) =>
        Hash($"{sizeBytes} {writtenNanos} {path}");

    private static DataSet Skipped(string path, FileStat stat, string why) =>
        new(path, [Describe(path, stat)]) { Fault = why };

    private bool IsMatch(string path) => _glob.Test(path).IsMatch;

    private FileStat? Stat(string path) => FileCalls.Stat(RefPath.Join(folder, path), follow: false);

    private FileSystemEnumerable<(string, bool)>? TryOpen(string path)
    {
        try
        {
            // Without the search permission, names can be listed but not examined.
            return Stat(RefPath.Join(path, ".")) is null
                ? throw new IOException($"'{terms.Folder}': {Unreadable}")
                : new(RefPath.Join(folder, path), (ref entry) => (entry.FileName.ToString(), entry.IsDirectory), s_all);
        }
        catch (Exception failure) when (path.Length > 0 && failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private DataSet? ExamineEntry(string path, bool isFolder)
    {
        // The runtime replaces bytes that are not UTF-8, and the resulting name does not exist.
        if (path.Contains('\ufffd') && Stat(path) is null)
        {
            bool matters = (isFolder == _takesFolders && KeyOf(path) is not null) || (isFolder && MayMatchBelow(path));
            return matters ? new DataSet(path, []) { Fault = "its name is not UTF-8; rename it" } : null;
        }

        // A set of several files is listed with the first of them.
        return (isFolder || !_takesFolders) && KeyOf(path) is { } key && Examine(key) is { } set
            && set.Files[0].Path == path ? set : null;
    }

    private DataSet? ExamineStem(string stem)
    {
        List<TriggerFile> files = [];
        string? missing = null;
        foreach (string path in _suffixes.Select(suffix => stem + suffix))
        {
            FileStat? stat = Stat(path);
            if (stat is not null)
            {
                files.Add(Describe(path, stat.Value));
            }

            if (stat is not { IsFile: true })
            {
                missing ??= $"'{RefPath.BaseName(path)}' is {(stat is null ? "missing" : "not a regular file")}";
            }
        }

        return files.Count == 0 ? null : new DataSet(stem, [.. files]) { Missing = missing };
    }

    private DataSet? ExamineFolder(string key, FileStat stat)
    {
        try
        {
            return Summarize(key, stat, LocalFiles.Walk(RefPath.Join(folder, key)));
        }
        catch (Exception gone) when (
            gone is SwarmException { Code: ErrorCode.TransferFailed } or DirectoryNotFoundException)
        {
            return new DataSet(key, [Describe(key, stat)]) { Missing = gone.Message };
        }
        catch (UnauthorizedAccessException)
        {
            return Skipped(key, stat, Unreadable);
        }
        catch (Exception refused) when (refused is SwarmException or IOException)
        {
            return Skipped(key, stat, refused.Message);
        }
    }

    // A folder's mark is a sum, which does not depend on the order of the listing. The trigger's own files do not
    // change it: one of them counts as the file that it replaced, or not at all.
    private DataSet? Summarize(string key, FileStat stat, IEnumerable<FoundFile> files)
    {
        (ulong mark, long changedNanos, bool isEmpty, bool hasOwn) = (Hash(key + "/"), 0, true, false);
        ulong wholeMark = mark;
        TriggerFile? marker = null;
        string? missing = null;
        foreach (FoundFile found in files)
        {
            TriggerFile file = Describe(RefPath.Join(key, found.RelativePath), found.Stat);
            wholeMark = unchecked(wholeMark + (found.RelativePath == _marker ? 0 : file.Mark));
            if (findOwn(found.Path, found.Stat) is { } own)
            {
                hasOwn = true;
                if (own.Original is not var (sizeBytes, writtenNanos))
                {
                    continue;
                }

                file = new TriggerFile(file.Path, 0, MarkOf(file.Path, sizeBytes, writtenNanos));
            }

            (changedNanos, isEmpty) = (Math.Max(changedNanos, file.ChangedNanos), false);
            if (found.RelativePath == _marker)
            {
                marker = file;
                continue;
            }

            mark = unchecked(mark + file.Mark);
            if (IsTemporary(found))
            {
                missing ??= $"'{found.RelativePath}' has a temporary name";
            }
        }

        if (_marker.Length > 0 && marker is null)
        {
            missing = $"'{_marker}' is missing";
        }

        TriggerFile whole =
            new(key, Math.Max(changedNanos, stat.ChangedNanos), mark) { MarkerMark = marker?.Mark ?? 0 };
        return isEmpty && hasOwn ? null : new DataSet(key, [whole])
        {
            WholeMark = wholeMark,
            Missing = isEmpty ? "it has no files" : missing,
            HasLateFiles = changedNanos > marker?.ChangedNanos,
        };
    }
}
