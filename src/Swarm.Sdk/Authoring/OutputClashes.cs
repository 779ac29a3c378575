namespace Swarm.Sdk.Authoring;

/// <summary>
/// Finds outputs that would be staged to the same path, as when a sweep is gathered. An agent would only notice after
/// all producers had run. Folders with the same name are allowed, because they are merged.
/// </summary>
internal static class OutputClashes
{
    /// <summary>One problem for each activity that has such inputs.</summary>
    internal static IEnumerable<CampaignProblem> In(IReadOnlyList<ActivitySpec> activities)
    {
        ILookup<string, ActivitySpec> producers =
            activities.ToLookup(activity => activity.Name, StringComparer.Ordinal);
        return activities.Select(reader => ClashOf(reader, producers)).OfType<CampaignProblem>();
    }

    private static CampaignProblem? ClashOf(ActivitySpec reader, ILookup<string, ActivitySpec> producers)
    {
        Dictionary<string, string> origins = new(StringComparer.Ordinal);
        foreach (ActivityInput named in reader.Inputs.Where(input => input.Name.Length > 0))
        {
            origins.TryAdd(named.Name, named.Ref.Redacted);
        }

        IEnumerable<DataRef.Output> whole = reader.Inputs.Where(input => input.Name.Length == 0)
            .Select(input => input.Ref).OfType<DataRef.Output>();
        foreach ((string file, string origin) in whole.SelectMany(output => FilesOf(output, producers)))
        {
            if (!origins.TryAdd(file, origin))
            {
                return new CampaignProblem(
                    reader.Name,
                    $"it gets '{Printable.Of(file, 60)}' from '{Printable.Of(origins[file], 60)}' and from "
                        + $"'{Printable.Of(origin, 60)}'",
                    "give each a folder of its own, as in .Reads(other.Output.As(other.Name))");
            }
        }

        return null;
    }

    // A name with an extension is assumed to be a file.
    private static IEnumerable<(string File, string Origin)> FilesOf(
        DataRef.Output output, ILookup<string, ActivitySpec> producers) => producers[output.Activity]
        .Take(1)
        .SelectMany(producer => producer.Outputs)
        .Select(made => made.BaseName)
        .Where(Path.HasExtension)
        .Select(file => (file, output.ToString()));
}
