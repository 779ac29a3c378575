namespace Swarm.Model;

/// <summary>Validates a whole campaign. <see cref="ActivityValidator"/> validates each activity.</summary>
internal sealed class CampaignValidator(
    string name,
    IReadOnlyList<ActivitySpec> activities,
    IReadOnlyList<CarriedFile> files,
    CampaignSettings settings,
    CampaignGraph? known = null)
{
    private static readonly System.Collections.IComparer s_byPath = Comparer<object>.Create(
        (left, right) => string.CompareOrdinal(PathOf(left), PathOf(right)));

    internal ProblemList Problems { get; } = new();

    internal CampaignSettings Settings => settings;

    /// <summary>The index of each activity by name.</summary>
    internal Dictionary<string, int> Indexes { get; } = new(activities.Count, StringComparer.Ordinal);

    /// <summary>The activities with their placements resolved.</summary>
    internal ActivitySpec[] Resolved { get; } = new ActivitySpec[activities.Count];

    /// <summary>The bundled files, sorted by path.</summary>
    internal CarriedFile[] Files { get; } =
        known?.Files as CarriedFile[] ?? [.. files.OrderBy(file => file.Path, StringComparer.Ordinal)];

    /// <summary>Validates the campaign. Returns each activity's parents, or null if there are problems.</summary>
    internal AdjacencyList? Run()
    {
        if (!CheckSize())
        {
            return null;
        }

        RunControlValidator.CheckPriority(null, settings.Priority, Problems);
        if (known is null)
        {
            CheckFiles();
        }

        for (int i = 0; i < activities.Count; i++)
        {
            Resolved[i] = IsKnown(i) ? activities[i] : new ActivityValidator(activities[i], Problems).Run();
            if (!Indexes.TryAdd(activities[i].Name, i))
            {
                Add(
                    activities[i].Name,
                    "its name is taken by another activity",
                    "give each activity a unique name");
            }
        }

        CheckDynamic();
        ResultValidator.CheckClashes(activities, Problems);
        AdjacencyList parents = AdjacencyList.From(
        [
            .. Resolved.Select(
                IReadOnlyCollection<int> (one, i) => IsKnown(i) ? known!.Parents(i).ToArray() : ParentsOf(one)),
        ]);
        CheckCycles(parents);
        return Problems.IsEmpty ? parents : null;
    }

    // Whether an activity is unchanged in a campaign that grows.
    private bool IsKnown(int index) =>
        index < known?.Activities.Count && ReferenceEquals(activities[index], known.Activities[index]);

    private void CheckDynamic()
    {
        for (int i = 0; i < activities.Count; i++)
        {
            if (activities[i] is not { Hook: null, Expansion: null } && !IsKnown(i))
            {
                new DynamicValidator(activities[i], Find, Problems).Run();
            }
        }

        if (activities.Count(activity => activity.Hook is { Target: null }) > ActivityHook.MaxOfCampaign)
        {
            Add(null, $"the campaign has more than {ActivityHook.MaxOfCampaign} hooks", "combine some of them");
        }
    }

    private ActivitySpec? Find(string other) => Indexes.TryGetValue(other, out int index) ? activities[index] : null;

    /// <summary>The problem of a campaign with this many activities, or null.</summary>
    internal static CampaignProblem? CheckCount(int count) => count <= CampaignGraph.MaxActivities ? null : new(
        null,
        $"the campaign has {count} activities; {CampaignGraph.MaxActivities} are allowed",
        "split it into several campaigns");

    private bool CheckSize()
    {
        if (Names.ProblemOf(name) is { } problem)
        {
            Add(null, $"the campaign's name {problem}", "give it a short name");
        }

        if (activities.Count == 0)
        {
            Add(null, "the campaign has no activities", "add at least one");
        }

        if (CheckCount(activities.Count) is { } tooMany)
        {
            Add(null, tooMany.What, tooMany.Remedy);
            return false;
        }

        return true;
    }

    // The files are sorted by path, so duplicates are adjacent.
    private void CheckFiles()
    {
        for (int i = 0; i < Files.Length; i++)
        {
            CarriedFile file = Files[i];
            string shown = Printable.Of(file.Path);
            if (!RefPath.IsPlain(file.Path))
            {
                Add(
                    null,
                    $"the bundled file '{shown}' does not have a plain relative path",
                    "write it relative to the campaign's folder, without '.', '..', doubled '/' and control "
                    + "characters");
            }

            if (file.SizeBytes < 0)
            {
                Add(null, $"the bundled file '{shown}' has {file.SizeBytes} bytes", "dispatch the campaign again");
            }

            if (i > 0 && Files[i - 1].Path == file.Path)
            {
                Add(null, $"the file '{shown}' is bundled twice", "dispatch the campaign again");
            }
        }
    }

    private SortedSet<int> ParentsOf(ActivitySpec activity)
    {
        SortedSet<int> parents = [];
        if (activity.GeneratedBy is { } generator)
        {
            AddParent(activity, generator, parents, "it is generated by");
        }

        foreach (string other in activity.After)
        {
            AddParent(activity, other, parents, "it comes after");
        }

        foreach (ActivityInput input in activity.Inputs)
        {
            if (input.Ref is DataRef.Output output)
            {
                AddParent(activity, output.Activity, parents, "it reads the output of");
                CheckOutput(activity, output);
            }
            else if (input.Ref is DataRef.Relative relative)
            {
                CheckBundled(activity, relative);
            }
        }

        return parents;
    }

    private void AddParent(ActivitySpec activity, string other, SortedSet<int> parents, string how)
    {
        if (!Indexes.TryGetValue(other, out int index))
        {
            Add(
                activity.Name,
                $"{how} '{Printable.Of(other, 60)}', which is not in the campaign",
                "add it, or remove the dependency");
        }
        else if (other == activity.Name)
        {
            Add(activity.Name, $"{how} itself", "an activity can only depend on others");
        }
        else if (activities[index].Hook is not null)
        {
            Add(activity.Name, $"{how} '{Printable.Of(other, 60)}', which is a hook", "nothing can wait for a hook");
        }
        else
        {
            parents.Add(index);
        }
    }

    private void CheckOutput(ActivitySpec activity, DataRef.Output output)
    {
        if (Indexes.TryGetValue(output.Activity, out int index)
            && activities[index] is { Outputs.Count: 0, OutputPatterns.Count: 0 })
        {
            Add(
                activity.Name,
                $"it reads the output of '{Printable.Of(output.Activity, 60)}', which declares none",
                "add .Writes(...) there, or use .After(...) here when only the order matters");
        }
    }

    private void CheckBundled(ActivitySpec activity, DataRef.Relative relative)
    {
        if (!IsBundled(relative.Path))
        {
            Add(
                activity.Name,
                $"it reads '{Printable.Of(relative.Path)}', which is not beside the campaign file",
                "put it there, or write AGENT://path for data that an agent has");
        }
    }

    // A folder is bundled if the first file that sorts after "path/" is inside it.
    private bool IsBundled(string path)
    {
        int first = ~Array.BinarySearch(Files, path + "/", s_byPath);
        return Array.BinarySearch(Files, path, s_byPath) >= 0
            || (first >= 0 && first < Files.Length && RefPath.IsWithin(Files[first].Path, path));
    }

    private void CheckCycles(AdjacencyList parents)
    {
        AdjacencyList children = parents.Reversed();
        List<int> cycle = CriticalPath.FindCycle(parents, children);
        if (cycle.Count == 0)
        {
            return;
        }

        string members =
            string.Join(" -> ", cycle.Append(cycle[0]).Select(i => $"'{Printable.Of(activities[i].Name, 40)}'"));
        Add(null, $"the dependencies form a cycle: {members}", "remove one of them");
    }

    private static string? PathOf(object? file) => file is CarriedFile bundled ? bundled.Path : file as string;

    private void Add(string? activity, string what, string remedy) => Problems.Add(activity, what, remedy);
}
