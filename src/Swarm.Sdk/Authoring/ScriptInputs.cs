namespace Swarm.Sdk.Authoring;

/// <summary>The inputs that a step's script names. Each gets a path below one folder, so none hides another.</summary>
/// <param name="campaign">The step's campaign or body.</param>
/// <param name="all">All inputs of the script, because a file's folder depends on the files after it too.</param>
internal sealed class ScriptInputs(Campaign campaign, IEnumerable<Input> all)
{
    /// <summary>That folder, in the working directory.</summary>
    internal const string Folder = "in";

    private readonly OrderedDictionary<string, Input> _staged = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Reference, bool IsWritable), string> _paths = [];
    private readonly HashSet<string> _namedOriginals = [];
    private readonly HashSet<string> _taken = new(StringComparer.Ordinal);
    private readonly FileGroups _groups =
        new(all.Where(input => input.Name is null && Campaign.Read(input) is not DataRef.Output));

    /// <summary>What was wrong with them, each with its remedy.</summary>
    internal List<(string What, string Remedy)> Problems { get; } = [];

    /// <summary>The inputs, without those that a folder among them contains.</summary>
    internal Input[] All => [.. _staged.Values.Where(input => !IsInFolder(input))];

    /// <summary>
    /// A file that the script names both with and without <see cref="Input.Writable"/>, unless its author has given the
    /// unchanged one a name; may be null.
    /// </summary>
    internal string? Doubled => _staged.Values.ExceptBy(_namedOriginals, input => input.Name)
        .GroupBy(input => input.Reference)
        .Where(same => same.DistinctBy(input => input.IsWritable).Count() > 1)
        .Select(same => RefPath.BaseName(same.First().Name!)).FirstOrDefault();

    /// <summary>Reads an input, and returns the path for the script.</summary>
    internal string Add(Input input)
    {
        if (input.Name is { } name && !SurvivorExtensions.HasDefaultName(input))
        {
            _namedOriginals.UnionWith(input.IsWritable ? [] : Companions.With(input).Select(file => file.Name!));
            return Stage(input, input.IsWritable && name == FileGroups.NameOf(input) ? FreePath(input, name) : name);
        }

        return Campaign.Read(input) is DataRef.Output output ? AddOutput(input, output) : AddFile(input);
    }

    /// <summary>The output at a path that <see cref="Add"/> returned; null for any other input.</summary>
    internal DataRef.Output? OutputAt(string path) => Campaign.Read(_staged[path]) as DataRef.Output;

    // Companions and logs do not count, so that a step with an index still has one file.
    private static string[] MainAmong(string[] names, ActivityDraft producer) =>
    [
        .. names.Where(name => !producer.Logs.Contains(name)
            && (names.Length == 1 || name != RefPath.BaseName(producer.StandardError ?? ""))
            && !names.Any(other => IsCompanion(name, other))),
    ];

    private static bool IsCompanion(string name, string of) => name.StartsWith($"{of}.", StringComparison.Ordinal);

    private static string[] NamesOf(ActivityDraft producer) =>
    [
        .. OutputFolder.OutputsOf(producer).Append(producer.StandardOutput)
            .Append(producer.StandardError).Concat(producer.Saved.Select(saved => saved.Output)).OfType<string>()
            .Select(output => Campaign.Read(output)?.BaseName ?? "").Distinct(),
    ];

    // The writable copy of a user's file is in the working directory, unless another sample's has its name.
    private string FreePath(Input input, string name) =>
        _staged.GetValueOrDefault(name, input).Reference == input.Reference ? name
        : _paths.TryGetValue((input.Reference, true), out string? path) ? path
        : _paths[(input.Reference, true)] = $"{ClaimNumbered()}/{name}";

    private string AddFile(Input input)
    {
        FileGroups.Group group = _groups.Of(input);
        group.Folder ??= Claim(group.Claims);
        return _paths[(input.Reference, input.IsWritable)] = Stage(input, $"{group.Folder}/{FileGroups.NameOf(input)}");
    }

    private string Stage(Input input, string path)
    {
        foreach (Input file in Companions.With(input.As(path)))
        {
            if (!_staged.TryAdd(file.Name!, file) && _staged[file.Name!].Reference != file.Reference)
            {
                Problems.Add(($"two inputs are named '{Printable.Of(file.Name!)}'", "give one another name"));
            }
        }

        return path;
    }

    private string AddOutput(Input input, DataRef.Output output)
    {
        bool isPrevious = campaign.Scopes.Any(scope => scope.PreviousName == output.Activity);
        (string, bool) key = ($"activity://{output.Activity}", input.IsWritable);
        if (!_paths.TryGetValue(key, out string? folder))
        {
            string own = isPrevious ? "previous" : output.Activity;
            folder = _paths[key] = $"{Claim([own])}/{own}";
        }

        ActivityDraft? producer = campaign.Find(output.Activity)?.Draft;
        string[] names = producer is null ? [] : NamesOf(producer);
        string path = output.Path;
        if (path.Length == 0 && producer is { OutputPatterns.Count: 0, Block: null } && names.Length > 0)
        {
            string[] main = MainAmong(names, producer);
            path = main.FirstOrDefault(names[0]);
            if (main.Length > 1)
            {
                Problems.Add((
                    $"its script names '{Printable.Of(output.Activity, 60)}', which has several outputs",
                    $"choose one, as in {{activity.Output[\"{Printable.Of(path, 60)}\"]}}, or make the others Logs"));
            }
        }

        foreach (string one in names.Except(producer?.Logs ?? []).Where(name => IsCompanion(name, path)).Prepend(path))
        {
            string staged = RefPath.Join(folder, one);
            _staged.TryAdd(staged, input.As(staged) with { Reference = new Output(output.Activity, one).ToString() });
        }

        return RefPath.Join(folder, path);
    }

    // Names that are taken go into a numbered folder together, so that programs still see these names.
    private string Claim(HashSet<string> names)
    {
        if (!_taken.Overlaps(names))
        {
            _taken.UnionWith(names);
            return Folder;
        }

        return ClaimNumbered();
    }

    private string ClaimNumbered()
    {
        int number = _paths.Count + 1;
        while (!_taken.Add($"{number}"))
        {
            number++;
        }

        return $"{Folder}/{number}";
    }

    private bool IsInFolder(Input input) => RefPath.WithFolders(input.Name!).Skip(1).Any(
        folder => _staged.TryGetValue(folder, out Input outer)
            && Campaign.Read(outer) is DataRef.Output whole && Campaign.Read(input) is DataRef.Output part
            && whole.Activity == part.Activity && RefPath.IsWithin(part.Path, whole.Path));
}
