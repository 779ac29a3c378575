namespace Swarm.Model;

/// <summary>
/// A validated, immutable campaign DAG: names are unique, there is no cycle, and every input is produced by an activity
/// or is external. <c>Create</c> builds it and reports all problems at once.
/// </summary>
public sealed class CampaignGraph
{
    /// <summary>The maximum number of activities in a campaign.</summary>
    public const int MaxActivities = 1_000_000;

    private readonly AdjacencyList _parents;
    private readonly AdjacencyList _children;
    private readonly long[] _ranks;
    private readonly int[] _kinds;
    private readonly ForkingMap<string, int> _indexes;

    private CampaignGraph(CampaignId id, string name, CampaignValidator check, AdjacencyList parents)
    {
        Settings = check.Settings;
        Id = id;
        Name = name;
        Activities = check.Resolved;
        Files = check.Files;
        _indexes = check.Indexes;
        _parents = parents;
        _children = parents.Reversed();
        OptionalParents = new(check.Resolved, _indexes, [.. Enumerable.Range(0, parents.Count)], null);
        _ranks = CriticalPath.Ranks(check.Resolved, _parents, _children);
        _kinds = KindsOf(check.Resolved);
        NamedKinds = new ActivityKinds(
            _kinds.Length, i => (check.Resolved[i].Name, check.Resolved[i].Plugin), i => check.Resolved[i].Step);
        Hooks = Enumerable.Range(0, _kinds.Length).Where(i => check.Resolved[i].Hook is not null)
            .ToLookup(i => check.Resolved[i].Hook!.Target is { } target ? _indexes[target] : -1);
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
    public CampaignSettings Settings { get; }

    /// <summary>The groups of activities by name, which unlike <see cref="Kind"/> recur in other campaigns.</summary>
    internal ActivityKinds NamedKinds { get; }

    /// <summary>The parents that each activity can run without.</summary>
    internal OptionalParents OptionalParents { get; }

    /// <summary>The indexes of the hooks, by the index of their target or -1 for the campaign.</summary>
    internal ILookup<int, int> Hooks { get; }

    /// <summary>The indexes of the activities with an output at an agent's path or in external storage.</summary>
    internal IReadOnlyList<int> Publishers => field ??=
    [
        .. Enumerable.Range(0, Activities.Count)
            .Where(i => Activities[i].Outputs.Any(output => output is DataRef.At or DataRef.Uri)),
    ];

    /// <summary>The first segments of the output paths that are read, by producer. Hooks do not count.</summary>
    internal ILookup<string, string> ReadOutputs => field ??= Activities.Where(reader => reader.Hook is null)
        .SelectMany(reader => reader.Inputs).Select(input => input.Ref).OfType<DataRef.Output>()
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
    public ReadOnlySpan<int> Parents(int index) => _parents.Of(index);

    /// <summary>The activities that wait for this one.</summary>
    public ReadOnlySpan<int> Children(int index) => _children.Of(index);

    /// <summary>
    /// The length of the longest path from this activity (inclusive) to the end of the campaign, in microseconds of
    /// expected time. Higher ranks start first (upward rank: Topcuoglu, Hariri, Wu, IEEE TPDS 13(3), 2002).
    /// </summary>
    public long Rank(int index) => _ranks[index];

    /// <summary>
    /// A zero-based number shared by activities with the same plugin and step, or else program. Measurements of one
    /// activity are used as estimates for the others of its kind.
    /// </summary>
    public int Kind(int index) => _kinds[index];

    /// <summary>Finds an activity by its name.</summary>
    public bool TryFind(string name, out int index) => _indexes.TryGetValue(name, out index);

    /// <summary>The campaign with some activities replaced and others appended. Only those are validated.</summary>
    /// <exception cref="CampaignInvalidException">The result is invalid.</exception>
    internal CampaignGraph With(IReadOnlyList<ActivitySpec> activities) =>
        Create(Id, Name, new CampaignValidator(Name, activities, Files, Settings, known: this));

    /// <summary>The bundled file at a path, or those below it.</summary>
    // The files are in ordinal order, so those of a folder are contiguous, starting at its name plus '/'.
    internal IEnumerable<CarriedFile> FilesAt(string path)
    {
        int exact = LowerBound(path);
        return exact < Files.Count && Files[exact].Path == path
            ? [Files[exact]]
            : Files.Skip(LowerBound(path + "/")).TakeWhile(file => RefPath.IsWithin(file.Path, path));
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

    private static CampaignGraph Create(CampaignId id, string name, CampaignValidator check) =>
        check.Run() is { } parents
            ? new CampaignGraph(id, name, check, parents)
            : throw new CampaignInvalidException(check.Problems.Kept, check.Problems.Unlisted);

    private static int[] KindsOf(ActivitySpec[] activities)
    {
        Dictionary<(string Plugin, string? Step, string Program), int> known = [];
        int[] kinds = new int[activities.Length];
        for (int i = 0; i < kinds.Length; i++)
        {
            ActivitySpec activity = activities[i];
            (string, string?, string) kind =
                (activity.Plugin, activity.Step, activity.Step is null ? activity.Arguments.FirstOrDefault("") : "");
            if (!known.TryGetValue(kind, out kinds[i]))
            {
                known[kind] = kinds[i] = known.Count;
            }
        }

        return kinds;
    }
}
