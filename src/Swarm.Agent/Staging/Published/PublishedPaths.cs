using Swarm.Agent.Platform;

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
    internal static string PlaceOf(CampaignId campaign, ActivitySpec spec, DataRef declared)
    {
        string agentDir = $"campaigns/{campaign}";
        string working = spec.WorkingDirectory is DataRef.Folder folder ? folder.Path : Slug.Of(spec.Name);
        return declared switch
        {
            DataRef.At at => at.Path,
            DataRef.Folder { Root: NamedFolder.AgentDir } named => RefPath.Join(agentDir, named.Path),
            DataRef.Folder { Root: NamedFolder.WorkingDir } named =>
                RefPath.Join(RefPath.Join(agentDir, working), named.Path),
            _ => RefPath.Join(RefPath.Join(agentDir, OutputDir(spec, working)), Rest(declared)),
        };
    }

    private static string OutputDir(ActivitySpec spec, string working) => spec.OutputDirectory switch
    {
        DataRef.Folder { Root: NamedFolder.AgentDir } named => named.Path,
        DataRef.Folder named => RefPath.Join(working, named.Path),
        DataRef.Relative relative => RefPath.Join(working, relative.Path),
        _ => working,
    };

    private static string Rest(DataRef declared) =>
        declared is DataRef.Folder folder ? folder.Path
            : declared is DataRef.Uri remote ? remote.BaseName : declared.ToString();
}
