using Swarm.Model;

namespace Swarm.Plugins.Map;

/// <summary>
/// Resumes a map from its last attempt on this agent by moving the old workspace's files and journal into the new one.
/// This requires that the old workspace still exists, the inputs are the same, and the machine has not rebooted: after
/// a power failure the journal may be on disk while the outputs that it lists are not.
/// </summary>
internal sealed class MapResumeStore
{
    private const string Extension = ".map";

    private static readonly TimeSpan s_retention = TimeSpan.FromDays(30);
    private static readonly string s_bootId = File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();

    private readonly string _folder;

    /// <summary>Opens the records of each activity's last workspace, and deletes old records.</summary>
    internal MapResumeStore(PluginSite site)
    {
        _folder = site.Folder;
        foreach (string recordPath in Directory.EnumerateFiles(_folder, "*" + Extension)
            .Where(
                recordPath => site.Time.GetUtcNow().UtcDateTime - File.GetLastWriteTimeUtc(recordPath) > s_retention))
        {
            File.Delete(recordPath);
        }
    }

    /// <summary>
    /// Rejects an input with the journal's file name, which would be read and written as the journal.
    /// </summary>
    internal static PluginOutcome CheckInputs(ActivityContext context) =>
        !Path.Exists(Path.Combine(context.WorkingDirectory, ElementJournal.FileName)) ? PluginOutcome.Done
            : new PluginOutcome(
                ErrorCode.PluginRefused,
                $"one of its inputs has a file '{ElementJournal.FileName}', which is the name of the map's journal; "
                + "give that input another name with .As(\"name\")");

    /// <summary>
    /// Adopts the previous attempt's files, records this attempt as the latest, and opens its journal.
    /// </summary>
    internal ElementJournal Open(ActivityContext context, int count)
    {
        string recordPath = RecordPathOf(context);
        string[] last = File.Exists(recordPath) ? File.ReadAllLines(recordPath) : [];
        if (last.Length == 3 && last[0] == context.InputsKey && last[2] == s_bootId)
        {
            // An attempt that reattached after an agent restart has renamed the folder. Folder names end in the attempt
            // number.
            Adopt(context, Directory.Exists(last[1]) ? last[1]
                : Path.ChangeExtension(context.Folder, $"{context.Attempt.Number - 1}"));
        }

        File.WriteAllLines(recordPath, [context.InputsKey, context.Folder, s_bootId]);
        return new ElementJournal(context.WorkingDirectory, count);
    }

    /// <summary>Deletes the resume record if the map succeeded.</summary>
    internal PluginOutcome Close(ActivityContext context, PluginOutcome outcome)
    {
        if (outcome.IsDone)
        {
            File.Delete(RecordPathOf(context));
        }

        return outcome;
    }

    private static void Adopt(ActivityContext context, string earlier)
    {
        string journal = Path.Combine(context.WorkingDirectory, ElementJournal.FileName);
        string old = Path.Combine(earlier, Path.GetRelativePath(context.Folder, journal));
        if (!File.Exists(old) || !IsReachedWithoutLink(old, earlier))
        {
            return;
        }

        // Move the journal first, so that a crash midway leaves no old journal that lists files which have moved.
        File.Move(old, journal, overwrite: true);
        IEnumerable<string> folders = context.OutputPaths.Prepend(context.WorkingDirectory)
            .Select(path => Path.GetRelativePath(context.Folder, path).Split('/')[0]).Distinct();
        foreach (string folder in folders.Where(folder => IsFolder(Path.Combine(earlier, folder))))
        {
            Merge(Path.Combine(earlier, folder), Path.Combine(context.Folder, folder));
        }
    }

    // Output folders and inputs already exist in the new workspace, so the elements' files are merged into them.
    private static void Merge(string from, string to)
    {
        foreach (FileSystemInfo entry in new DirectoryInfo(from).EnumerateFileSystemInfos().ToArray())
        {
            string target = Path.Combine(to, entry.Name);
            if (!Path.Exists(target))
            {
                Directory.Move(entry.FullName, target);
            }
            else if (IsFolder(entry.FullName) && IsFolder(target))
            {
                Merge(entry.FullName, target);
            }
        }
    }

    private static bool IsReachedWithoutLink(string path, string from) =>
        path.Length <= from.Length
        || (new FileInfo(path).LinkTarget is null && IsReachedWithoutLink(Path.GetDirectoryName(path)!, from));

    private static bool IsFolder(string path) => new DirectoryInfo(path) is { Exists: true, LinkTarget: null };

    private string RecordPathOf(ActivityContext context) =>
        Path.Combine(_folder, $"{context.Id.Campaign}.{context.Id.Index}{Extension}");
}
