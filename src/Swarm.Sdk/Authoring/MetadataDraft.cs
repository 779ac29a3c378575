namespace Swarm.Sdk.Authoring;

/// <summary>The unvalidated metadata of a campaign and its inputs, or of an activity and its outputs.</summary>
internal sealed class MetadataDraft
{
    private readonly Dictionary<string, string> _own = new(StringComparer.Ordinal);
    private readonly List<(string File, string Key, string Value)> _files = [];

    /// <summary>A number that differs after any change.</summary>
    internal int Changes { get; private set; }

    // A missing cell of a sample sheet may arrive as null.
    internal void Set(string? key, string? value) => (_own[key ?? ""], Changes) = (value ?? "", Changes + 1);

    internal void Set(string? file, string? key, string? value)
    {
        _files.Add((file ?? "", key ?? "", value ?? ""));
        Changes++;
    }

    /// <summary>Adds it to an activity, and reports each file that is not one of its outputs.</summary>
    internal ActivitySpec ApplyTo(ActivitySpec activity, Action<string, string> addProblem) => activity with
    {
        Metadata = _own,
        OutputMetadata = Files(
            reference => PathAmongOutputs(activity, reference),
            name => addProblem(
                $"it has metadata on '{name}', which is not one of its outputs", "name the file as in .Writes")),
    };

    /// <summary>Adds it to a campaign's settings, and reports each file that no activity reads.</summary>
    internal CampaignSettings ApplyTo(
        CampaignSettings settings,
        IEnumerable<ActivitySpec> activities,
        IEnumerable<LocalFile> bundled,
        Action<string, string> addProblem)
    {
        HashSet<string> read = _files.Count == 0 ? [] :
        [
            .. activities.SelectMany(activity => activity.Inputs)
                .Where(input => input.Ref is not DataRef.Output).Select(input => TextOf(input.Ref)),
            .. bundled.SelectMany(file => RefPath.WithFolders(file.Carried.Path)),
        ];
        return settings with
        {
            Metadata = _own,
            InputMetadata = Files(
                reference => Array.Find([TextOf(reference), StorageSchemes.Mark + TextOf(reference)], read.Contains),
                name => addProblem(
                    $"there is metadata on '{name}', which is not a bundled or outside input",
                    "name the file as in .Reads, or use .OutputMetadata for an output")),
        };
    }

    private static string TextOf(DataRef reference) => (reference with { Digest = null }).ToString();

    // A manifest names a file by the base name of its declared output and the rest of its path.
    private static string? PathAmongOutputs(ActivitySpec activity, DataRef reference)
    {
        string text = TextOf(reference);
        if (activity.Outputs.FirstOrDefault(output => RefPath.IsWithin(text, TextOf(output))) is { } declared)
        {
            return declared.BaseName + text[TextOf(declared).Length..];
        }

        return reference is DataRef.Relative
            && (activity.OutputPatterns.Count > 0 || activity.Outputs.Any(one => RefPath.IsWithin(text, one.BaseName)))
            ? text : null;
    }

    // Sorted, so that the order of the calls does not change the campaign's bytes.
    private FileMetadata[] Files(Func<DataRef, string?> resolve, Action<string> unknown)
    {
        SortedDictionary<string, Dictionary<string, string>> files = new(StringComparer.Ordinal);
        HashSet<string> reported = [];
        foreach ((string file, string key, string value) in _files)
        {
            if (Campaign.Read(file) is { } reference && resolve(reference) is { } path)
            {
                files.TryAdd(path, []);
                files[path][key] = value;
            }
            else if (reported.Add(file))
            {
                unknown(Printable.Of(ExportRedactor.Reference(file), 100));
            }
        }

        return [.. files.Select(file => new FileMetadata(file.Key, file.Value))];
    }
}
