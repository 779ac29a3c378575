namespace Swarm.Model;

/// <summary>
/// A validated, immutable campaign DAG: names are unique, there is no cycle, and every input is produced by an activity
/// or is external. <c>Create</c> builds it and reports all problems at once.
/// </summary>
public sealed class CampaignGraph
{
    /// <summary>The maximum number of activities in a campaign.</summary>
    public const int MaxActivities = 1_000_000;

    private readonly GraphStructure _structure;
    private readonly ForkingList<int> _kinds;
    private readonly ForkingMap<(string Plugin, string? Step, string Program), int> _kindNumbers;
    private readonly ForkingMap<string, bool> _readBundled;
    private long[]? _bytesBefore;

    // Only the changed activities are examined. What is known of the others comes from the graph before.
    private CampaignGraph(
        (CampaignId, string, CampaignSettings, IReadOnlyList<CarriedFile>) campaign,
        IReadOnlyList<ActivitySpec> activities,
        GraphStructure structure,
        int[] changed,
        CampaignGraph? known)
    {
        (Id, Name, Settings, Files) = campaign;
        (Activities, _structure) = (activities, structure);
        OptionalParents = new OptionalParents(activities, structure.Indexes, changed, known?.OptionalParents);
        NamedKinds = ActivityKinds.Of(activities, known?.NamedKinds);
        int first = known?.Activities.Count ?? 0;
        int[] added = changed[^(activities.Count - first)..];
        _kindNumbers = known?._kindNumbers.Fork() ?? new();
        int[] kinds = Array.ConvertAll(added, NumberKind);
        _kinds = known?._kinds.Fork(kinds) ?? new(kinds);
        ILookup<int, int> hooks = added.Where(i => activities[i].Hook is not null)
            .ToLookup(i => activities[i].Hook!.Target is { } target ? structure.Indexes[target] : -1);
        Hooks = known is not null && hooks.Count == 0 ? known.Hooks : new HookIndex(known?.Hooks, hooks);
        (Latest, LatestFiles) = (activities, Files);
        _readBundled = known?._readBundled.Fork() ?? new();
        Program = known?.Program ?? -1;
        foreach (int i in Settings.IsOpen ? added : [])
        {
            Program = activities[i].Steers is null ? Program : i;
            foreach (DataRef.Relative bundled in activities[i].Inputs.Select(one => one.Ref).OfType<DataRef.Relative>())
            {
                _readBundled.TryAdd(bundled.Path, true);
            }
        }

        int[] publishers =
            Array.FindAll(added, i => activities[i].Outputs.Any(output => output is DataRef.At or DataRef.Uri));
        Publishers = known is not null && publishers.Length == 0 ? known.Publishers
            : [.. known?.Publishers ?? [], .. publishers];
        GeneratedBytes = known?.GeneratedBytes ?? 0;
        foreach (int i in changed)
        {
            GeneratedBytes += activities[i].Expansion?.SizeBytes ?? 0;
            GeneratedBytes -= i < first ? known!.Activities[i].Expansion?.SizeBytes ?? 0 : 0;
        }
    }

    /// <summary>The id of this dispatch.</summary>
    public CampaignId Id { get; }

    /// <summary>The name that its author gave it.</summary>
    public string Name { get; }

    /// <summary>The activities, in declaration order.</summary>
    public IReadOnlyList<ActivitySpec> Activities { get; }

    /// <summary>The bundled files, sorted by path.</summary>
    public IReadOnlyList<CarriedFile> Files { get; }

    /// <summary>Its priority, and the campaign that it resumes.</summary>
    public CampaignSettings Settings { get; private set; }

    /// <summary>The groups of activities by name, which unlike <see cref="Kind"/> recur in other campaigns.</summary>
    internal ActivityKinds NamedKinds { get; }

    /// <summary>The parents that each activity can run without.</summary>
    internal OptionalParents OptionalParents { get; }

    /// <summary>The indexes of the hooks, by the index of their target or -1 for the campaign.</summary>
    internal HookIndex Hooks { get; }

    /// <summary>The sum of its generators' <see cref="Expansion.SizeBytes"/>.</summary>
    internal long GeneratedBytes { get; }

    /// <summary>The indexes of the activities with an output at an agent's path or in external storage.</summary>
    internal IReadOnlyList<int> Publishers { get; }

    /// <summary>The index of the activity that runs the campaign's program; -1 for none.</summary>
    internal int Program { get; }

    /// <summary>What that program may add; nothing if there is none.</summary>
    internal ProgramBounds Bounds => Program < 0 ? new(new() { MaxActivities = 0 }, []) : Activities[Program].Steers!;

    /// <summary>The activities that an agent has to check: those of an append that made it, or else all.</summary>
    internal IReadOnlyList<ActivitySpec> Latest { get; private set; }

    /// <summary>The same for its files.</summary>
    internal IReadOnlyList<CarriedFile> LatestFiles { get; private set; }

    /// <summary>The first segments of the output paths that are read, by producer. Hooks do not count.</summary>
    internal ILookup<string, string> ReadOutputs => field ??= Activities.Where(reader => reader.Hook is null)
        .SelectMany(reader => reader.Inputs.Skip(ActivityFolders.CountPathInputs(reader)))
        .Select(input => input.Ref).OfType<DataRef.Output>().Concat(ProgramReads.In(this))
        .Select(output => (output.Activity, Name: ResultLayout.FirstSegmentOf(output.Path))).Distinct()
        .ToLookup(read => read.Activity, read => read.Name, StringComparer.Ordinal);

    /// <summary>Validates a campaign with default settings and builds its DAG.</summary>
    /// <exception cref="CampaignInvalidException">
    /// The campaign is invalid. The first hundred problems are listed and the rest are counted.
    /// </exception>
    public static CampaignGraph Create(
        CampaignId id, string name, IReadOnlyList<ActivitySpec> activities, IReadOnlyList<CarriedFile> files) =>
        Create(id, name, activities, files, CampaignSettings.Default);

    /// <summary>Validates a campaign and builds its DAG.</summary>
    /// <exception cref="CampaignInvalidException">
    /// The campaign is invalid. The first hundred problems are listed and the rest are counted.
    /// </exception>
    public static CampaignGraph Create(
        CampaignId id,
        string name,
        IReadOnlyList<ActivitySpec> activities,
        IReadOnlyList<CarriedFile> files,
        CampaignSettings settings) => Create(id, name, new CampaignValidator(name, activities, files, settings));

    /// <summary>
    /// The activities that must succeed before this one starts, or only end if it can run without them.
    /// </summary>
    public ReadOnlySpan<int> Parents(int index) => _structure.Parents.Of(index);

    /// <summary>The activities that wait for this one.</summary>
    public ReadOnlySpan<int> Children(int index) => _structure.Children.Of(index);

    /// <summary>
    /// The length of the longest path from this activity (inclusive) to the end of the campaign, in microseconds of
    /// expected time. Higher ranks start first (upward rank: Topcuoglu, Hariri, Wu, IEEE TPDS 13(3), 2002).
    /// </summary>
    public long Rank(int index) => _structure.Ranks[index];

    /// <summary>
    /// A zero-based number shared by activities with the same plugin and step, or else program. Measurements of one
    /// activity are used as estimates for the others of its kind.
    /// </summary>
    public int Kind(int index) => _kinds[index];

    /// <summary>Finds an activity by its name.</summary>
    public bool TryFind(string name, out int index) => _structure.Indexes.TryGetValue(name, out index);

    /// <summary>The campaign with some activities replaced and others appended. Only those are validated.</summary>
    /// <exception cref="CampaignInvalidException">The result is invalid.</exception>
    internal CampaignGraph With(IReadOnlyList<ActivitySpec> activities) =>
        Create(Id, Name, new CampaignValidator(Name, activities, Files, Settings, known: this));

    /// <summary>The same for a generator's result, in a time that is proportional to what changes.</summary>
    /// <exception cref="CampaignInvalidException">The result is invalid.</exception>
    internal CampaignGraph Grow(Dictionary<int, ActivitySpec> replaced, IReadOnlyList<ActivitySpec> added) =>
        Grow(replaced, added, (CarriedFile[])Files, mustRebuild: false);

    /// <summary>The same for an append. <see cref="Appender"/> has its other rules.</summary>
    /// <exception cref="CampaignInvalidException">The result is invalid.</exception>
    internal CampaignGraph Append(IReadOnlyList<ActivitySpec> added, IReadOnlyList<CarriedFile> files)
    {
        List<CarriedFile> all = new(files.Count == 0 ? 0 : Files.Count + files.Count);
        (int taken, bool isDoubtful) = (0, false);
        foreach (CarriedFile file in files.OrderBy(file => file.Path, StringComparer.Ordinal))
        {
            int place = LowerBound(file.Path);
            all.AddRange(((CarriedFile[])Files).AsSpan(taken..place));
            isDoubtful |= !RefPath.IsPlain(file.Path) || file.SizeBytes < 0 || all.LastOrDefault()?.Path == file.Path
                || Files.ElementAtOrDefault(place)?.Path == file.Path;
            all.Add(file);
            taken = place;
        }

        CampaignGraph grown = Grow(
            [],
            added,
            files.Count == 0 ? (CarriedFile[])Files : [.. all, .. ((CarriedFile[])Files).AsSpan(taken)],
            mustRebuild: isDoubtful);
        grown.Latest = [.. Enumerable.Range(Activities.Count, added.Count).Select(i => grown.Activities[i])];
        grown.LatestFiles = files;
        return grown;
    }

    /// <summary>Whether an activity of an open campaign has this bundled file or folder as an input.</summary>
    internal bool ReadsBundled(string path) => _readBundled[path];

    /// <summary>The campaign with another record of how it was started, which needs no validation.</summary>
    internal CampaignGraph WithLaunch(LaunchRecord? launch)
    {
        CampaignGraph copy = (CampaignGraph)MemberwiseClone();
        copy.Settings = Settings with { Launch = launch };
        return copy;
    }

    /// <summary>The bundled file at a path, or those below it.</summary>
    // The files are in ordinal order, so those of a folder are contiguous, starting at its name plus '/'.
    internal IEnumerable<CarriedFile> FilesAt(string path)
    {
        int exact = LowerBound(path);
        return exact < Files.Count && Files[exact].Path == path
            ? [Files[exact]]
            : Files.Skip(LowerBound(path + "/")).TakeWhile(file => RefPath.IsWithin(file.Path, path));
    }

    /// <summary>Their size. It uses running totals, because many activities may read one large folder.</summary>
    internal long BytesAt(string path)
    {
        int exact = LowerBound(path);
        if (exact < Files.Count && Files[exact].Path == path)
        {
            return Files[exact].SizeBytes;
        }

        if (_bytesBefore is null)
        {
            long[] sums = new long[Files.Count + 1];
            for (int i = 0; i < Files.Count; i++)
            {
                sums[i + 1] = unchecked(sums[i] + Files[i].SizeBytes);
            }

            _bytesBefore = sums;
        }

        // '0' follows '/'.
        return Math.Max(0, unchecked(_bytesBefore[LowerBound(path + "0")] - _bytesBefore[LowerBound(path + "/")]));
    }

    private CampaignGraph Grow(
        Dictionary<int, ActivitySpec> replaced,
        IReadOnlyList<ActivitySpec> added,
        CarriedFile[] files,
        bool mustRebuild)
    {
        ForkingList<ActivitySpec> all = _structure.Activities.Fork(added);
        foreach ((int index, ActivitySpec activity) in replaced)
        {
            all[index] = activity;
        }

        // If most of it is new, building it anew is as fast, and the result is more compact.
        int[] changed = [.. replaced.Keys.Order(), .. Enumerable.Range(Activities.Count, added.Count)];
        return !mustRebuild && added.Count <= Activities.Count
            && new GraphGrowth(_structure, all, files).Run(changed) is { } grown
                ? new((Id, Name, Settings, files), grown.Activities, grown, changed, this)
                : Create(Id, Name, new CampaignValidator(Name, all, files, Settings, known: this));
    }

    private int LowerBound(string path)
    {
        int low = 0;
        int high = Files.Count;
        while (low < high)
        {
            int middle = (low + high) / 2;
            bool isBefore = string.CompareOrdinal(Files[middle].Path, path) < 0;
            (low, high) = isBefore ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    private static CampaignGraph Create(CampaignId id, string name, CampaignValidator check)
    {
        AdjacencyList parents =
            check.Run() ?? throw new CampaignInvalidException(check.Problems.Kept, check.Problems.Unlisted);
        AdjacencyList children = parents.Reversed();
        ActivitySpec[] all = check.Resolved;
        long[] ranks = CriticalPath.Ranks(all, parents, children);
        GraphStructure structure = new(new(all), check.Indexes, parents, children, new(ranks), check.ResultOwners);
        return new((id, name, check.Settings, check.Files), all, structure, [.. Enumerable.Range(0, all.Length)], null);
    }

    private int NumberKind(int index)
    {
        ActivitySpec activity = Activities[index];
        (string, string?, string) kind =
            (activity.Plugin, activity.Step, activity.Step is null ? activity.Arguments.FirstOrDefault("") : "");
        return _kindNumbers.TryGetValue(kind, out int number) ? number : _kindNumbers[kind] = _kindNumbers.Count;
    }
}
