using Swarm.Model;

namespace Swarm.Plugins.Map;

/// <summary>
/// Lets a map go on where its last attempt at this agent stopped: the new attempt's folders take over what the old ones
/// have, with the journal. It works while the old folders are kept, for the same inputs, and until the machine is
/// started again: when its power was cut, the journal may be on the disk and what it speaks of not.
/// </summary>
internal sealed class EarlierElements
{
    private const string Extension = ".map";

    private static readonly TimeSpan s_old = TimeSpan.FromDays(30);
    private static readonly string s_start = File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();

    private readonly string _folder;

    /// <summary>Looks at the notes that say which folder was an activity's last, and removes the old ones.</summary>
    internal EarlierElements(PluginSite site)
    {
        _folder = site.Folder;
        foreach (string note in Directory.EnumerateFiles(_folder, "*" + Extension)
            .Where(note => site.Time.GetUtcNow().UtcDateTime - File.GetLastWriteTimeUtc(note) > s_old))
        {
            File.Delete(note);
        }
    }

    /// <summary>Refuses an input that lies where the journal is to be: it would be read and written as that.</summary>
    internal static PluginOutcome CheckInputs(ActivityContext context) =>
        !Path.Exists(Path.Combine(context.WorkingDirectory, ElementJournal.FileName)) ? PluginOutcome.Done
            : new PluginOutcome(
                ErrorCode.PluginRefused,
                $"one of its inputs brings a file '{ElementJournal.FileName}', and in a file of that name it notes how "
                + "its elements end; give that input another name with .As(\"name\")");

    /// <summary>Takes over what there is, notes this attempt as the last, and opens its journal.</summary>
    internal ElementJournal Open(ActivityContext context, int count)
    {
        string note = NoteOf(context);
        string[] last = File.Exists(note) ? File.ReadAllLines(note) : [];
        if (last.Length == 3 && last[0] == context.InputsKey && last[2] == s_start)
        {
            // The attempt that went on with it when the agent was back has made its folder its own. The names of these
            // folders end in the number of the attempt.
            TakeOver(context, Directory.Exists(last[1]) ? last[1]
                : Path.ChangeExtension(context.Folder, $"{context.Attempt.Number - 1}"));
        }

        File.WriteAllLines(note, [context.InputsKey, context.Folder, s_start]);
        return new ElementJournal(context.WorkingDirectory, count);
    }

    /// <summary>Takes note of how the whole of it ended; if well, nothing is left to go on with.</summary>
    internal PluginOutcome Close(ActivityContext context, PluginOutcome outcome)
    {
        if (outcome.IsDone)
        {
            File.Delete(NoteOf(context));
        }

        return outcome;
    }

    private static void TakeOver(ActivityContext context, string earlier)
    {
        string journal = Path.Combine(context.WorkingDirectory, ElementJournal.FileName);
        string old = Path.Combine(earlier, Path.GetRelativePath(context.Folder, journal));
        if (!File.Exists(old) || !IsReachedWithoutLink(old, earlier))
        {
            return;
        }

        // First, so that who dies on the way leaves no journal that speaks of files which are elsewhere.
        File.Move(old, journal, overwrite: true);
        IEnumerable<string> folders = context.OutputPaths.Prepend(context.WorkingDirectory)
            .Select(path => Path.GetRelativePath(context.Folder, path).Split('/')[0]).Distinct();
        foreach (string folder in folders.Where(folder => IsFolder(Path.Combine(earlier, folder))))
        {
            Merge(Path.Combine(earlier, folder), Path.Combine(context.Folder, folder));
        }
    }

    // Folders for outputs are there before the map begins, and inputs are; what an element left is beside and in them.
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

    private string NoteOf(ActivityContext context) =>
        Path.Combine(_folder, $"{context.Id.Campaign}.{context.Id.Index}{Extension}");
}
