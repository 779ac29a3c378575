using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage.Workspaces;

/// <summary>
/// Moves what the finished jobs of a Snakemake project have made from an earlier attempt's workspace into a new one
/// with the same inputs. No link is followed, because the earlier programs may have been confined.
/// </summary>
/// <remarks>
/// An output of an unfinished job stays behind, and the new copy keeps the user's version of it with its record. So
/// Snakemake finds it outdated for the same reason as before. Logs and undeclared files move, except for those of
/// <see cref="JobsInDoubt"/>.
/// </remarks>
internal sealed class FinishedJobs
{
    private const long StepNanos = 1000;

    private static readonly EnumerationOptions s_all = new() { AttributesToSkip = 0 };

    private readonly Workspace _earlier;
    private readonly InputLayout _inputs;

    // All paths start at the working directory. A folder comes before its content.
    private readonly List<(string Name, FileStat Facts)> _entries = [];
    private readonly HashSet<string> _finished = [];
    private readonly HashSet<string> _unfinished = [];
    private readonly JobsInDoubt _doubt;

    /// <summary>Reads Snakemake's records in a workspace whose programs have ended.</summary>
    /// <exception cref="IOException">The workspace cannot be read.</exception>
    internal FinishedJobs(Workspace earlier)
    {
        (_earlier, _inputs) = (earlier, new InputLayout(earlier, []));
        if (FileCalls.RealPath(earlier.WorkingDir) == FileCalls.RealPath(earlier.Root) + WorkingPath)
        {
            List("");
        }

        SnakemakeRecord[] records = [.. _entries.Where(IsNew).Select(RecordOf).OfType<SnakemakeRecord>()];
        _unfinished.UnionWith(records.Where(one => one.IsIncomplete).Select(OutputOf).OfType<string>());
        _finished.UnionWith(records.Select(OutputOf).OfType<string>().Except(_unfinished));

        // An output that has no record may be from the background process of a failed job.
        string[] declared = [.. new ProjectCopy(earlier).ReadOutputs()];
        _unfinished.UnionWith(records.Select(one => one.Folder).Distinct()
            .SelectMany(folder => declared.Select(output => Locate(folder, output))).OfType<string>()
            .Except(_finished));
        _doubt = FindDoubt();
        _finished.ExceptWith(_doubt.Outputs);
        _unfinished.UnionWith(_doubt.Outputs);
    }

    /// <summary>Whether any job has finished.</summary>
    internal bool AreAny => _finished.Count > 0;

    private string WorkingPath => _earlier.WorkingDir[_earlier.Root.Length..];

    /// <summary>Moves their files. After a failure neither workspace is of any use.</summary>
    /// <param name="workspace">The new workspace, whose inputs are in place.</param>
    /// <param name="inputs">The paths of its input files.</param>
    /// <param name="isShared">Whether an absolute path is a mounted or linked input, which must stay.</param>
    /// <exception cref="IOException">A file cannot be moved.</exception>
    internal void MoveTo(Workspace workspace, IEnumerable<string> inputs, Func<string, bool> isShared)
    {
        long stagedNanos = inputs.SelectMany(RefPath.WithFolders).Distinct()
            .Select(name => FileCalls.Stat(workspace.PathOf(name), follow: false)?.WrittenNanos ?? 0)
            .DefaultIfEmpty().Max();
        RemoveReplaced(workspace, isShared);

        HashSet<string> moved = [];
        HashSet<string> folders = [""];
        (string Name, FileStat Facts)[] moving = [.. _entries.Where(Moves)];
        HashSet<string> needed =
        [
            .. moving.Where(entry => !entry.Facts.IsFolder || CreationOf(entry) < _doubt.SinceNanos
                    || RefPath.WithFolders(entry.Name).Any(_finished.Contains))
                .SelectMany(entry => RefPath.WithFolders(entry.Name)),
        ];
        foreach ((string name, FileStat facts) in moving)
        {
            string target = workspace.PathOf(name);
            if (!needed.Contains(name) || !folders.Contains(Path.GetDirectoryName(name)!) || isShared(target))
            {
                continue;
            }

            if (facts.IsFolder && FileCalls.Stat(target, follow: false) is { IsFolder: true })
            {
                folders.Add(name);
                continue;
            }

            Remove(target);
            Move(name, facts, workspace);
            moved.Add(name);
            folders.UnionWith(facts.IsFolder ? [name] : []);
        }

        SetTimesAndModes(workspace, moved, stagedNanos);
    }

    private static SnakemakeRecord? RecordOf((string Name, FileStat Facts) entry) =>
        entry.Facts.IsFile ? SnakemakeRecord.At(entry.Name) : null;

    private static void Remove(string path)
    {
        if (FileCalls.Stat(path, follow: false) is { } there
            && !(there.IsFolder ? FolderRemoval.Remove(path) : FileCalls.TryDelete(path)))
        {
            throw new IOException($"'{path}' cannot be replaced");
        }
    }

    private void List(string folder)
    {
        foreach (string path in Directory.GetFileSystemEntries(_earlier.PathOf(folder), "*", s_all))
        {
            string name = RefPath.Join(folder, Path.GetFileName(path));
            if (FileCalls.Stat(path, follow: false) is not { } facts || SnakemakeRecord.IsDispensable(name))
            {
                continue;
            }

            _entries.Add((name, facts));
            if (facts.IsFolder)
            {
                // Snakemake takes the write permission from a protected output.
                FileCalls.SetMode(path, (ushort)(facts.Permissions | FileStat.PrivateFolder));
                List(name);
            }
        }
    }

    private bool IsNew((string Name, FileStat Facts) entry) => !_inputs.IsInput(_earlier.PathOf(entry.Name));

    private string? OutputOf(SnakemakeRecord record) => Locate(record.Folder, record.Output);

    // Null for an output outside the project. An absolute path may be that of a worker's copy, or of an attempt before.
    private string? Locate(string folder, string output)
    {
        if (output.Contains('\0'))
        {
            return null;
        }

        string path = Path.GetFullPath(output, _earlier.PathOf(folder)).TrimEnd('/');
        return path.StartsWith(_earlier.WorkingDir + '/', StringComparison.Ordinal)
            ? path[(_earlier.WorkingDir.Length + 1)..] : path.Split(WorkingPath + '/', 2).ElementAtOrDefault(1);
    }

    private bool Moves((string Name, FileStat Facts) entry)
    {
        (string name, FileStat facts) = entry;
        if (SnakemakeRecord.IsSnakemakes(name))
        {
            // An output outside the project is still where it was, so Snakemake needs its mark.
            return facts.IsFolder || (IsNew(entry) && RecordOf(entry) is { } record
                && (OutputOf(record) is not { } output || _finished.Contains(output)));
        }

        return (facts.IsFile || facts.IsFolder || facts.IsLink)
            && !RefPath.WithFolders(name).Any(_unfinished.Contains) && !_doubt.Files.Contains(name)
            && (facts.IsFolder || IsNew(entry) || RefPath.WithFolders(name).Any(_finished.Contains));
    }

    private JobsInDoubt FindDoubt()
    {
        List<JobsInDoubt.Period> finished = [];
        HashSet<string> declared = [.. _finished, .. _unfinished];
        long? firstMarkNanos = null;
        foreach ((string Name, FileStat Facts) entry in _entries.Where(IsNew))
        {
            SnakemakeRecord? record = RecordOf(entry);
            if (record is { IsIncomplete: true })
            {
                firstMarkNanos = Math.Min(firstMarkNanos ?? long.MaxValue, entry.Facts.WrittenNanos);
            }
            else if (record is not null && OutputOf(record) is { } output && _finished.Contains(output))
            {
                (long startNanos, string[] logs) = SnakemakeRecord.ReadJob(_earlier.PathOf(entry.Name));
                finished.Add(new(output, startNanos, entry.Facts.WrittenNanos));
                declared.UnionWith(logs.Select(log => Locate(record.Folder, log)).OfType<string>());
            }
        }

        IEnumerable<JobsInDoubt.Period> undeclared =
            from entry in _entries
            where !entry.Facts.IsFolder && IsNew(entry) && !SnakemakeRecord.IsSnakemakes(entry.Name)
                && !RefPath.WithFolders(entry.Name).Any(declared.Contains)
            select new JobsInDoubt.Period(entry.Name, CreationOf(entry), entry.Facts.WrittenNanos);

        // A job without outputs leaves no mark. It usually comes last.
        long sinceNanos = firstMarkNanos ?? finished.Select(job => job.EndNanos + 1).DefaultIfEmpty().Max();
        return JobsInDoubt.Find(sinceNanos, undeclared, finished);
    }

    // A file from a worker was created here after its last write, so its creation is unknown.
    private long CreationOf((string Name, FileStat Facts) entry) =>
        FileCalls.BirthOf(_earlier.PathOf(entry.Name)) is { } born && born <= entry.Facts.WrittenNanos ? born : 0;

    // The user's versions of the finished outputs go, and so do the marks that those were incomplete.
    private void RemoveReplaced(Workspace workspace, Func<string, bool> isShared)
    {
        IEnumerable<string> marks =
            from path in Directory.EnumerateFiles(workspace.WorkingDir, "*", new EnumerationOptions
            {
                RecurseSubdirectories = true,
                AttributesToSkip = FileAttributes.ReparsePoint,
            })
            let name = Path.GetRelativePath(workspace.WorkingDir, path)
            where SnakemakeRecord.At(name) is { IsIncomplete: true } mark && _finished.Contains(OutputOf(mark) ?? "")
            select name;
        string root = FileCalls.RealPath(workspace.WorkingDir)!;
        foreach (string name in marks.ToList().Concat(_finished))
        {
            string folder = RefPath.Join(root, Path.GetDirectoryName(name)!);
            if (FileCalls.RealPath(folder) == folder && !isShared(workspace.PathOf(name)))
            {
                Remove(workspace.PathOf(name));
            }
        }
    }

    private void Move(string name, FileStat facts, Workspace workspace)
    {
        (string source, string target) = (_earlier.PathOf(name), workspace.PathOf(name));
        if (facts.IsFolder)
        {
            Directory.CreateDirectory(target);
        }
        else if (facts.IsLink && new FileInfo(source).LinkTarget is { } link)
        {
            File.CreateSymbolicLink(
                target, RefPath.IsWithin(link, _earlier.Root) ? workspace.Root + link[_earlier.Root.Length..] : link);
        }
        else
        {
            File.Move(source, target);
        }
    }

    // Inputs from other steps were staged anew, and must not look newer than what was made from them.
    private void SetTimesAndModes(Workspace workspace, HashSet<string> moved, long stagedNanos)
    {
        HashSet<string?> filled = [.. moved.Select(Path.GetDirectoryName)];
        foreach (IGrouping<long, (string Name, FileStat Facts)> same in _entries
            .Where(entry => moved.Contains(entry.Name) || filled.Contains(entry.Name))
            .GroupBy(entry => entry.Facts.WrittenNanos).OrderBy(same => same.Key))
        {
            stagedNanos = Math.Max(same.Key, stagedNanos + StepNanos);
            foreach ((string name, FileStat facts) in same)
            {
                FileCalls.TrySetWriteTime(workspace.PathOf(name), stagedNanos);
                if (facts.IsFolder && moved.Contains(name))
                {
                    FileCalls.SetMode(workspace.PathOf(name), (ushort)(facts.Permissions | FileStat.PrivateFolder));
                }
            }
        }
    }
}
