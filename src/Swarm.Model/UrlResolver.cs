namespace Swarm.Model;

/// <summary>
/// Turns references such as <c>root://host//x</c>, which parse as paths at an agent, into URLs. It runs before a
/// campaign is signed, so what a stored reference means never depends on the swarm's members.
/// </summary>
/// <param name="schemes">The words that are schemes, and not names of agents.</param>
/// <param name="problems">Receives the URLs that are malformed.</param>
internal sealed class UrlResolver(IReadOnlyCollection<string> schemes, List<CampaignProblem> problems)
{
    /// <summary>Whether a reference is such a URL, or could be one.</summary>
    internal static bool MayApplyTo(DataRef? reference) =>
        reference is DataRef.At { Place: { Site: null, Agent: not null } } or DataRef.Uri { IsMarked: true };

    /// <summary>The same for an activity, without its bodies.</summary>
    internal static bool MayApplyTo(ActivitySpec activity) =>
        activity.Inputs.Any(input => MayApplyTo(input.Ref)) || activity.Outputs.Any(MayApplyTo)
        || activity.Expansion?.Bounds?.Data.Any(text => MayApplyTo(TryParse(text))) == true;

    /// <summary>The resolver for a generated sub-campaign: its schemes are those of the URLs in its bounds.</summary>
    internal static UrlResolver Within(ExpansionBounds? bounds, List<CampaignProblem> problems) => new(
        [.. (bounds?.Data ?? []).Select(TryParse).OfType<DataRef.Uri>().Where(url => url.IsMarked)
            .Select(url => url.Scheme)],
        problems);

    internal DataRef Resolve(DataRef reference, string? activity)
    {
        if (reference is not DataRef.At { Place: { Site: null, Agent: { } word } } at || !schemes.Contains(word))
        {
            return reference;
        }

        try
        {
            return StorageSchemes.UrlOf(word, at.IsAbsolute ? $"/{at.Path}" : at.Path) with { Digest = at.Digest };
        }
        catch (FormatException bad)
        {
            problems.Add(new CampaignProblem(activity, bad.Message, ""));
            return reference;
        }
    }

    /// <summary>Resolves the text of a reference. Any other text stays as it is.</summary>
    internal string Resolve(string text) =>
        TryParse(text) is DataRef.At at && Resolve(at, null) is DataRef.Uri url ? url.ToString() : text;

    internal SubCampaign Resolve(SubCampaign body) => body with { Activities = [.. body.Activities.Select(Resolve)] };

    internal ActivitySpec Resolve(ActivitySpec activity)
    {
        if (activity.Expansion is { } block)
        {
            activity = activity with
            {
                Expansion = block with
                {
                    Body = block.Body is { } body ? Resolve(body) : null,
                    Otherwise = block.Otherwise is { } otherwise ? Resolve(otherwise) : null,
                    Bounds = block.Bounds is { } old ? old with { Data = [.. old.Data.Select(Resolve)] } : null,
                },
            };
        }

        DataRef[] inputs = [.. activity.Inputs.Select(input => Resolve(input.Ref, activity.Name))];
        DataRef[] outputs = [.. activity.Outputs.Select(output => Resolve(output, activity.Name))];
        if (!inputs.Concat(outputs).Any(reference => reference is DataRef.Uri { IsMarked: true }))
        {
            return activity;
        }

        ActivitySpec resolved = SiteReferences.WithInputs(activity, inputs);
        return resolved with
        {
            Arguments = (activity.Options.ContainsKey(Placeholders.ShellOption) ? activity : resolved).Arguments,
            Outputs = outputs,
            OptionalOutputs = [.. outputs.Where((_, i) => activity.OptionalOutputs.Contains(activity.Outputs[i]))],
            Options = activity.Options.ToDictionary(
                one => one.Key, one => one.Key == CommonOptions.Container ? Resolve(one.Value) : one.Value),
        };
    }

    private static DataRef? TryParse(string text)
    {
        try
        {
            return DataRef.Parse(text);
        }
        catch (FormatException)
        {
            // The campaign's validation reports it.
            return null;
        }
    }
}
