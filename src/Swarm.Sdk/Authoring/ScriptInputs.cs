namespace Swarm.Sdk.Authoring;

/// <summary>The inputs that a step's script names. Each gets a path below one folder, so none hides another.</summary>
internal sealed class ScriptInputs(Campaign campaign)
{
    /// <summary>That folder, in the working directory.</summary>
    internal const string Folder = "in";

    private readonly OrderedDictionary<string, Input> _staged = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Reference, bool IsWritable), string> _paths = [];
    private readonly HashSet<string> _taken = new(StringComparer.Ordinal);

    /// <summary>What was wrong with them, each with its remedy.</summary>
    internal List<(string What, string Remedy)> Problems { get; } = [];

    /// <summary>The inputs, without those that a folder among them contains.</summary>
    internal Input[] All => [.. _staged.Values.Where(input => !IsInFolder(input))];

    /// <summary>Reads an input, and returns the path for the script.</summary>
    internal string Add(Input input)
    {
        if (input.Name is { } name && !SurvivorExtensions.HasDefaultName(input))
        {
            if (!_staged.TryAdd(name, input) && _staged[name].Reference != input.Reference)
            {
                Problems.Add(($"two inputs are named '{Printable.Of(name)}'", "give one another name"));
            }

            return name;
        }

        DataRef? reference = Campaign.Read(input);
        return reference is DataRef.Output output
            ? AddOutput(input, output) : AddFile(input, reference?.BaseName ?? "input");
    }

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
        .. producer.Outputs.Concat(producer.OptionalOutputs).Append(producer.StandardOutput)
            .Append(producer.StandardError).Concat(producer.Saved.Select(saved => saved.Output)).OfType<string>()
            .Select(output => Campaign.Read(output)?.BaseName ?? "").Distinct(),
    ];

    private string AddFile(Input input, string name)
    {
        if (!_paths.TryGetValue((input.Reference, input.IsWritable), out string? path))
        {
            path = _paths[(input.Reference, input.IsWritable)] = Claim(name);
            _staged[path] = input.As(path);
        }

        return path;
    }

    private string AddOutput(Input input, DataRef.Output output)
    {
        bool isPrevious = campaign.Scopes.Any(scope => scope.PreviousName == output.Activity);
        (string, bool) key = ($"activity://{output.Activity}", input.IsWritable);
        if (!_paths.TryGetValue(key, out string? folder))
        {
            folder = _paths[key] = Claim(isPrevious ? "previous" : output.Activity);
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

    // A second input of one name goes into a numbered folder, so that programs still see its name.
    private string Claim(string name)
    {
        if (_taken.Add(name))
        {
            return $"{Folder}/{name}";
        }

        int number = _paths.Count + 1;
        while (!_taken.Add($"{number}"))
        {
            number++;
        }

        return $"{Folder}/{number}/{name}";
    }

    private bool IsInFolder(Input input) => RefPath.WithFolders(input.Name!).Skip(1).Any(
        folder => _staged.TryGetValue(folder, out Input outer)
            && Campaign.Read(outer) is DataRef.Output whole && Campaign.Read(input) is DataRef.Output part
            && whole.Activity == part.Activity && RefPath.IsWithin(part.Path, whole.Path));
}
