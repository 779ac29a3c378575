namespace Swarm.Model;

/// <summary>Validates a whole campaign. <see cref="ActivityValidator"/> validates each activity.</summary>
internal sealed class CampaignValidator(
    string name,
    IReadOnlyList<ActivitySpec> activities,
    IReadOnlyList<CarriedFile> files,
    CampaignSettings settings,
    CampaignGraph? known = null)
{
    internal ProblemList Problems { get; } = new();

    internal CampaignSettings Settings => settings;

    /// <summary>The index of each activity by name.</summary>
    internal ForkingMap<string, int> Indexes { get; } = new(activities.Count);

    /// <summary>The activity that saves a result at each place.</summary>
    internal ForkingMap<string, string> ResultOwners { get; } = new();

    /// <summary>The activities with their placements resolved.</summary>
    internal ActivitySpec[] Resolved { get; } = new ActivitySpec[activities.Count];

    /// <summary>The bundled files, sorted by path.</summary>
    internal CarriedFile[] Files { get; } =
        ReferenceEquals(known?.Files, files) ? (CarriedFile[])files
        : [.. files.OrderBy(file => file.Path, StringComparer.Ordinal)];

    /// <summary>Validates the campaign. Returns each activity's parents, or null if there are problems.</summary>
    internal AdjacencyList? Run()
    {
        if (!CheckSize())
        {
            return null;
        }

        RunControlValidator.CheckPriority(null, settings.Priority, Problems);
        if (!ReferenceEquals(known?.Files, files))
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

        DependencyValidator dependencies = new(activities, Indexes, Files, Problems);
        CheckDynamic(dependencies);
        ResultValidator.CheckClashes(activities, ResultOwners, Problems);
        AdjacencyList parents = AdjacencyList.From(
            [.. Resolved.Select((one, i) => IsKnown(i) ? known!.Parents(i).ToArray() : dependencies.ParentsOf(one))]);
        CheckCycles(parents);
        return Problems.IsEmpty ? parents : null;
    }

    // Whether an activity is unchanged in a campaign that grows.
    private bool IsKnown(int index) =>
        index < known?.Activities.Count && ReferenceEquals(activities[index], known.Activities[index]);

    private void CheckDynamic(DependencyValidator dependencies)
    {
        for (int i = 0; i < activities.Count; i++)
        {
            if (activities[i] is not { Hook: null, Expansion: null } && !IsKnown(i))
            {
                new DynamicValidator(activities[i], dependencies.Find, Problems).Run();
            }
        }

        if (activities.Count(activity => activity.Hook is { Target: null }) > ActivityHook.MaxOfCampaign)
        {
            Add(null, $"the campaign has more than {ActivityHook.MaxOfCampaign} hooks", "combine some of them");
        }
    }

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

    private void Add(string? activity, string what, string remedy) => Problems.Add(activity, what, remedy);
}
