namespace Swarm.Model;

/// <summary>Derives the grown campaign from an append of its program. Earlier activities stay as they are.</summary>
/// <remarks>Replay depends on it: a change to what it accepts or produces is a new replicated rule.</remarks>
internal static class Appender
{
    /// <summary>The most activities of a campaign that takes appends.</summary>
    internal const int MaxActivities = 200_000;

    /// <summary>The most bytes of its appends with steps or files, which leaves room for what blocks add.</summary>
    internal const long MaxBytes = 120 << 20;

    /// <summary>What a program does at one of those limits.</summary>
    internal const string LimitRemedy = "await what the program still needs, and go on with it in a new Campaign";

    /// <summary>The remedy for <see cref="HasChanged"/>.</summary>
    internal const string VersionRemedy = "give each version a name of its own, or pass its content as a value";

    /// <summary>The remedy for a step that reads the files of a trigger in any other campaign.</summary>
    internal const string TriggerRemedy = "start the program with 'swarm trigger add NAME FILE --watch AGENT://FOLDER'";

    /// <summary>The problem of a bundled file or folder that is not the same for all steps.</summary>
    internal static string HasChanged(string path) => $"'{Printable.Of(path, 300)}' has changed since a step got it";

    /// <summary>The campaign with the activities and files of an append.</summary>
    /// <param name="graph">The campaign.</param>
    /// <param name="append">The append.</param>
    /// <param name="isSigned">Whether its owner has signed it. Otherwise the bounds of the program apply.</param>
    /// <exception cref="CampaignInvalidException">They are invalid or exceed a limit.</exception>
    /// <exception cref="FormatException">The bounds cannot be read.</exception>
    internal static CampaignGraph Grow(CampaignGraph graph, CampaignAppend append, bool isSigned)
    {
        ProblemList problems = new();
        ActivitySpec[] added =
        [
            .. append.Activities.Select(one => Place(graph, Fill(graph, one, isSigned, problems), isSigned) with
            {
                Append = append.Number,
                IsUnsigned = !isSigned,
            }),
        ];
        CheckCounts(graph, added, problems);
        Array.ForEach(added, activity => Check(graph, activity, problems));
        foreach (CarriedFile file in append.Files)
        {
            if (RefPath.WithFolders(file.Path).FirstOrDefault(graph.ReadsBundled) is { } read)
            {
                problems.Add(null, HasChanged(read), VersionRemedy);
            }
            else if (!isSigned && file.Source.Length > 0)
            {
                problems.Add(null, $"'{Printable.Of(file.Path)}' is of another campaign", "name it before the first await");
            }
        }

        if (!isSigned)
        {
            graph.Bounds.Check(added, graph.Activities.Count + added.Length, problems);
        }

        return problems.IsEmpty ? graph.Append(added, append.Files)
            : throw new CampaignInvalidException(problems.Kept, problems.Unlisted);
    }

    /// <summary>What the files of a firing add to the size of an append.</summary>
    internal static long SizeOfFiring(CampaignGraph graph, CampaignAppend append) =>
        graph.Bounds.Firing.Count > 0 && TriggerInputs.In(append.Activities).LongCount() is > 0 and long readers
            ? readers * graph.Bounds.Firing.Sum(file => (long)$"{file.Ref}".Length + file.Name.Length) : 0;

    /// <summary>An unsigned activity without a placement gets the first that the bounds of the program allow.</summary>
    internal static ActivitySpec Place(CampaignGraph graph, ActivitySpec activity, bool isSigned) =>
        isSigned ? activity : Expander.Place(activity, graph.Bounds.Activities);

    /// <summary>Checks the activities that run their campaign's program.</summary>
    /// <remarks>An older agent skips their bounds, so bad ones do not keep a graph from being built.</remarks>
    internal static void CheckPrograms(IEnumerable<ActivitySpec> activities, int allowed, ProblemList problems)
    {
        foreach (ActivitySpec program in activities.Where(one => one.Steers is not null))
        {
            new DynamicValidator(program, _ => null, problems).CheckBounds(program.Steers!.Activities);
            if (allowed-- <= 0 || program is not { Hook: null, Expansion: null, IsRepeatable: false, Retries: 0 })
            {
                problems.Add(program.Name, "it cannot run the campaign's program", "hand that over once, with the SDK");
            }
        }
    }

    private static ActivitySpec Fill(CampaignGraph graph, ActivitySpec activity, bool isSigned, ProblemList problems)
    {
        if (isSigned || TriggerInputs.In([activity]).ToArray() is not [_, ..] read)
        {
            return activity;
        }

        IReadOnlyList<ActivityInput> files = graph.Bounds.Firing;
        (string What, string Remedy)? problem =
            files.Count == 0 ? ("it reads the files of a trigger, and there are none", TriggerRemedy)
            : read.Any(input => input.Executable) ? ("it runs a trigger's file", "use such files only as data")
            : files.Count > 1 && read.Any(input => input.Ref == TriggerInputs.One)
                ? ("it reads Trigger.File, but the firing has several files", "read Trigger.Files")
            : null;
        if (problem is var (what, remedy))
        {
            problems.Add(activity.Name, what, remedy);
        }

        return TriggerInputs.Fill(activity, files);
    }

    private static void CheckCounts(CampaignGraph graph, ActivitySpec[] added, ProblemList problems)
    {
        if (added.Length > 0 && graph.Activities.Count + added.Length > MaxActivities)
        {
            problems.Add(null, $"an open campaign may have {MaxActivities} activities", LimitRemedy);
        }

        if (graph.Hooks[-1].Count + added.Count(one => one.Hook is { Target: null }) > ActivityHook.MaxOfCampaign)
        {
            problems.Add(
                null, $"the campaign has more than {ActivityHook.MaxOfCampaign} hooks", "combine some of them");
        }

        CheckPrograms(added, graph.Program < 0 ? 1 : 0, problems);
    }

    private static void Check(CampaignGraph graph, ActivitySpec activity, ProblemList problems)
    {
        if (activity.IsGrown || activity is not { Provided: null, Delegated: null }
            || (activity.Expansion is { } block && graph.TryFind(block.Join, out _)))
        {
            problems.Add(activity.Name, "it is generated, or has generated others", "add it as it was written");
        }

        foreach (DataRef.Output read in activity.Inputs.Select(input => input.Ref).OfType<DataRef.Output>())
        {
            if (graph.TryFind(read.Activity, out int producer) && graph.Activities[producer].IsIntermediate
                && !graph.Children(producer).IsEmpty)
            {
                problems.Add(
                    activity.Name,
                    $"it reads '{Printable.Of(read.Activity, 60)}', which is deleted after its earlier readers",
                    "add all its readers before the next await, or remove .Intermediate()");
            }
        }
    }
}
