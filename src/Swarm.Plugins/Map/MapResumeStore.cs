using Swarm.Model;

namespace Swarm.Plugins.Map;

/// <summary>
/// Resumes a map from its last attempt on this agent by moving the old workspace's files and journal into the new one.
/// This requires that the old workspace still exists, the inputs are the same, and the machine has not rebooted: after
/// a power failure the journal may be on disk while the outputs that it lists are not. That attempt may be of a resumed
/// campaign. Only its work folders move, so the new attempt never sees the handle or the scripts of an old job.
/// </summary>
internal sealed class MapResumeStore
{
    /// <summary>The option that says whether the elements may run again beside the files that they left.</summary>
    internal const string Option = "continue";

    private const string Remedy = $"if each element overwrites its files, add .With(\"{Option}\", \"yes\")";

    private const string TriesRefusal =
        $"a further try of an element would find its half-written files; replace tries by .Retry(n), or {Remedy}";

    private const string Warning = "its unfinished elements ran again beside the files that they had left, because "
        + "the finished ones start at most once; check the files to which they append";

    private const string Extension = ".map";

    // It is a file, because another process of the agent may reattach to the attempt.
    private const string ContinuedMark = "continued";

    // Holds the number of the journal's lines that earlier attempts wrote.
    private const string InheritedFile = "inherited-lines";

    // Holds the reason why the elements of the last attempt could not be used.
    private const string LossFile = "lost-elements";

    private const string NotKept = "this agent does not have the finished elements of its last attempt";

    private static readonly string s_bootId = File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();

    private readonly string _folder;

    /// <summary>Opens the records of each activity's last workspace, and deletes old records.</summary>
    internal MapResumeStore(PluginSite site)
    {
        _folder = site.Folder;
        DateTime expired = site.Time.GetUtcNow().UtcDateTime - ActivityContext.ResumeLifetime;
        foreach (string recordPath in Directory.EnumerateFiles(_folder, "*" + Extension)
            .Where(recordPath => File.GetLastWriteTimeUtc(recordPath) < expired))
        {
            File.Delete(recordPath);
        }
    }

    /// <summary>The problems with an activity's <see cref="Option"/>.</summary>
    internal static IEnumerable<string> Check(ActivitySpec activity, bool isMap)
    {
        if (activity.Options.ContainsKey(Option) && !isMap)
        {
            yield return $"the option {Option} is for task arrays; remove it, or add .ForEach(…)";
        }
        else if (activity.Options.ContainsKey(Option) && ChoiceOf(activity) is null)
        {
            yield return $"the option {Option} must be yes or no";
        }
        else if (HasTries(activity) && ChoiceOf(activity) is false)
        {
            yield return TriesRefusal;
        }
    }

    /// <summary>Refuses a submission that leaves a needed choice open. A stored campaign runs without it.</summary>
    internal static IEnumerable<string> CheckSubmitted(ActivitySpec activity) =>
        HasTries(activity) && ChoiceOf(activity) is null && HasOutputs(activity) ? [TriesRefusal] : [];

    /// <summary>Whether an element that was interrupted may run again within the attempt, beside its files.</summary>
    internal static bool MayRepeatElement(ActivitySpec activity) => Continues(activity) && !activity.StartsOnce;

    /// <summary>
    /// Rejects an input with the journal's file name, which would be read and written as the journal.
    /// </summary>
    internal static PluginOutcome CheckInputs(ActivityContext context) =>
        !Path.Exists(Path.Combine(context.WorkingDirectory, ElementJournal.FileName)) ? PluginOutcome.Done
            : new PluginOutcome(
                ErrorCode.PluginRefused,
                $"one of its inputs has a file '{ElementJournal.FileName}', which is the name of the array's journal; "
                + "give that input another name with .As(\"name\")");

    /// <summary>
    /// Adopts the previous attempt's files, records this attempt as the latest, and opens its journal.
    /// </summary>
    internal ElementJournal Open(ActivityContext context, int count)
    {
        if (context.IsAdopted)
        {
            return new ElementJournal(context.WorkingDirectory, count);
        }

        if (Continues(context.Spec))
        {
            if (TakeOver(context) is { } loss)
            {
                File.WriteAllText(Path.Combine(context.Folder, LossFile), loss);
            }

            File.WriteAllBytes(Path.Combine(context.Folder, ActivityContext.ElementsMark), []);
        }
        else if (ChoiceOf(context.Spec) is null && (File.Exists(RecordPathOf(context)) || context.Resumed is not null))
        {
            File.WriteAllText(
                Path.Combine(context.Folder, LossFile), $"the unfinished ones may have left files; {Remedy}");
        }

        File.WriteAllLines(RecordPathOf(context), [context.InputsKey, context.Folder, s_bootId]);
        return new ElementJournal(context.WorkingDirectory, count);
    }

    /// <summary>The elements to run: those that have not succeeded, and have not failed in this very attempt.</summary>
    internal static IEnumerable<int> Remaining(ActivityContext context, ElementJournal journal)
    {
        string file = Path.Combine(context.Folder, InheritedFile);
        if (context.IsAdopted)
        {
            return journal.Open.Except(journal.RecordedAfter(
                File.Exists(file) && int.TryParse(File.ReadAllText(file), out int lines) ? lines : 0));
        }

        if (journal.CountLines() is > 1 and int inherited)
        {
            File.WriteAllText(file, $"{inherited}");
        }

        return journal.Open;
    }

    /// <summary>
    /// Deletes the resume record if the map succeeded, and adds to the outcome whether finished elements had to run
    /// again, or unfinished ones may have found their files.
    /// </summary>
    internal PluginOutcome Close(ActivityContext context, PluginOutcome outcome)
    {
        string lossFile = Path.Combine(context.Folder, LossFile);
        string notice = File.Exists(lossFile)
            ? $"all elements had to run, because {Printable.Of(File.ReadAllText(lossFile), 200)}" : "";
        if (!outcome.IsDone)
        {
            return notice.Length == 0 ? outcome : outcome with { Message = $"{outcome.Message}; {notice}" };
        }

        File.Delete(RecordPathOf(context));
        Supersede(context.Folder);
        bool hasRunAgain = File.Exists(Path.Combine(context.Folder, ContinuedMark));
        return outcome with
        {
            Warning = hasRunAgain && HasOutputs(context.Spec) && ChoiceOf(context.Spec) is null ? Warning : "",
            Notice = notice,
        };
    }

    // The elements share a folder, so nothing shows which files an unfinished one left. Unless the author has chosen,
    // all run again in a clean folder if those files could reach an output, and if they may run again.
    private static bool Continues(ActivitySpec activity) =>
        ChoiceOf(activity) ?? (!HasOutputs(activity) || activity.StartsOnce);

    private static bool HasTries(ActivitySpec activity) =>
        ElementTable.IsIn(activity) && MapPlugin.NumberOf(activity, "tries", 1) > 1;

    private static bool HasOutputs(ActivitySpec activity) => activity.OutputPatterns.Count > 0
        || activity.Outputs.Any(output => output.BaseName != ElementJournal.FileName);

    private static bool? ChoiceOf(ActivitySpec activity) => activity.Options.GetValueOrDefault(Option) switch
    {
        "yes" or "true" => true,
        "no" or "false" => false,
        _ => null,
    };

    // Tells the agent that no attempt will continue in a workspace.
    private static void Supersede(string folder)
    {
        string mark = Path.Combine(folder, ActivityContext.ElementsMark);
        if (File.Exists(mark))
        {
            File.Delete(mark);
        }
    }

    // Returns why the elements of the last attempt are lost; null if they are not, or if it had other inputs.
    private string? TakeOver(ActivityContext context)
    {
        string own = RecordPathOf(context);
        (ActivityId Id, string Folder)? resumed = File.Exists(own) ? null : context.Resumed;
        string recordPath = resumed is { } other ? RecordPathOf(other.Id) : own;
        if (!File.Exists(recordPath) || File.ReadAllLines(recordPath) is not [var key, var recorded, var boot])
        {
            return resumed is null ? null : NotKept;
        }

        // An attempt that reattached after an agent restart has renamed the recorded folder. Folder names end in the
        // attempt number.
        string earlier = Directory.Exists(recorded) ? recorded
            : resumed?.Folder ?? Path.ChangeExtension(context.Folder, $"{context.Attempt.Number - 1}");
        if (resumed is { } failed && (earlier != failed.Folder || key != context.InputsKey))
        {
            // The elements belong to a retry of that campaign, which may be running or may follow.
            return key == context.InputsKey ? NotKept : null;
        }

        string? loss = null;
        if (key == context.InputsKey)
        {
            loss = boot == s_bootId ? Adopt(context, earlier) : "the machine was rebooted after its last attempt";
        }

        Supersede(earlier);
        return loss;
    }

    // Returns why it cannot; null if it has.
    private static string? Adopt(ActivityContext context, string earlier)
    {
        string journal = Path.Combine(context.WorkingDirectory, ElementJournal.FileName);
        string old = Path.Combine(earlier, Path.GetRelativePath(context.Folder, journal));
        if (!File.Exists(old) || !IsReachedWithoutLink(old, earlier))
        {
            return NotKept;
        }

        if (File.Exists(Path.Combine(earlier, ActivityContext.UncollectedMark)))
        {
            return "its last attempt changed an input, or left its files on a worker";
        }

        // Neither workspace has the journal while the files move, so a crash leaves none that lists missing files.
        string moving = Path.Combine(earlier, "moving-journal");
        File.Move(old, moving, overwrite: true);
        IEnumerable<string> folders = context.OutputPaths.Prepend(context.WorkingDirectory)
            .Select(path => Path.GetRelativePath(context.Folder, path).Split('/')[0]).Distinct();
        bool hasMoved = false;
        foreach (string folder in folders.Where(folder => IsFolder(Path.Combine(earlier, folder))))
        {
            hasMoved |= Merge(Path.Combine(earlier, folder), Path.Combine(context.Folder, folder));
        }

        if (hasMoved)
        {
            File.WriteAllBytes(Path.Combine(context.Folder, ContinuedMark), []);
        }

        File.Move(moving, journal, overwrite: true);
        return null;
    }

    // Output folders and inputs already exist in the new workspace, so the elements' files are merged into them.
    private static bool Merge(string from, string to)
    {
        bool hasMoved = false;
        foreach (FileSystemInfo entry in new DirectoryInfo(from).EnumerateFileSystemInfos().ToArray())
        {
            string target = Path.Combine(to, entry.Name);
            if (!Path.Exists(target))
            {
                Directory.Move(entry.FullName, target);
                hasMoved = true;
            }
            else if (IsFolder(entry.FullName) && IsFolder(target))
            {
                hasMoved |= Merge(entry.FullName, target);
            }
        }

        return hasMoved;
    }

    private static bool IsReachedWithoutLink(string path, string from) =>
        path.Length <= from.Length
        || (new FileInfo(path).LinkTarget is null && IsReachedWithoutLink(Path.GetDirectoryName(path)!, from));

    private static bool IsFolder(string path) => new DirectoryInfo(path) is { Exists: true, LinkTarget: null };

    private string RecordPathOf(ActivityContext context) =>
        context.DelegatedKey is { } key ? Path.Combine(_folder, key + Extension) : RecordPathOf(context.Id);

    private string RecordPathOf(ActivityId id) => Path.Combine(_folder, $"{id.Campaign}.{id.Index}{Extension}");
}
