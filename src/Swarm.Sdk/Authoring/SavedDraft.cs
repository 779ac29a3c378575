namespace Swarm.Sdk.Authoring;

/// <summary>An unvalidated place in the results tree.</summary>
/// <param name="Output">The output as its author wrote it; null for all outputs.</param>
/// <param name="Path">Its place; null for the output's own path.</param>
internal sealed record SavedDraft(string? Output, string? Path)
{
    /// <summary>The activity with these places, and with the outputs that only they declare.</summary>
    /// <exception cref="FormatException">An output is not a valid reference.</exception>
    internal static ActivitySpec ApplyTo(ActivitySpec spec, IReadOnlyList<SavedDraft> drafts)
    {
        List<DataRef> outputs = [.. spec.Outputs];
        SavedOutput[] saved = [.. drafts.Select(draft => draft.Resolve(outputs)).Distinct()];
        return spec with { Outputs = outputs, Results = saved };
    }

    // A path that leaves the folder stays as it is, for the model's check to report.
    private static string Tidy(string path) => path.StartsWith('/')
        ? path : string.Join('/', path.Split('/').Where(segment => segment is not ("" or ".")));

    private static string PathOf(DataRef output) => output switch
    {
        DataRef.Relative relative => relative.Path,
        DataRef.Folder folder => folder.Path,
        _ => output.BaseName,
    };

    private SavedOutput Resolve(List<DataRef> outputs)
    {
        if (Output is null)
        {
            return new SavedOutput("", Tidy(Path ?? ""));
        }

        DataRef named = DataRef.Parse(Output);
        string own = PathOf(named);
        DataRef? declared = outputs.Find(one => one == named)
            ?? outputs.Find(one => named is DataRef.Relative && RefPath.IsWithin(own, PathOf(one)));
        if (declared is null)
        {
            outputs.Add(declared = named);
        }

        string place = Path is null ? own : Path is "" or "." or [.., '/'] ? $"./{Path}/{named.BaseName}" : Path;
        return new SavedOutput(
            declared.BaseName + own[PathOf(declared).Length..], Path is ['/', ..] ? Path : Tidy(place));
    }
}
