namespace Swarm.Agent.Staging.Published;

/// <summary>Derives from an activity's declaration where its agent has published its outputs.</summary>
internal static class PublishedPaths
{
    /// <summary>The declared output to which a path of a manifest belongs, and the rest of that path.</summary>
    internal static (DataRef Declared, string Below) Split(ActivitySpec spec, string path)
    {
        string first = path.Split('/')[0];
        DataRef declared = spec.Outputs.FirstOrDefault(output => output.BaseName == first)
            ?? (spec.OutputPatterns.Count > 0 ? new DataRef.Relative(first) : spec.Outputs[0]);
        return (declared, path[first.Length..].TrimStart('/'));
    }

    /// <summary>The path of a declared output below its agent's root.</summary>
    internal static string PlaceOf(CampaignId campaign, ActivitySpec spec, DataRef declared) =>
        declared is DataRef.At at
            ? at.Path : RefPath.Join($"campaigns/{campaign}", ActivityFolders.PathOf(spec, declared));
}
