using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Staging.Inputs;

/// <summary>The paths below <c>@agentdir</c> by which a script can name its inputs.</summary>
internal static class AgentDirPaths
{
    /// <summary>Where its producer wrote a staged file; null if it comes from elsewhere.</summary>
    internal static string? Of(Workspace workspace, ActivityInput input, string target)
    {
        string below = target[input.Name.Length..].TrimStart('/');
        CampaignGraph graph = workspace.Order.Graph;
        if (input.Ref is not DataRef.Output output || !graph.TryFind(output.Activity, out int index))
        {
            return input.Ref is DataRef.Folder { Root: NamedFolder.AgentDir } folder
                ? RefPath.Join(folder.Path, below) : null;
        }

        (ActivitySpec producer, string path) = (graph.Activities[index], RefPath.Join(output.Path, below));
        string? written = producer.Outputs.FirstOrDefault(one => RefPath.IsWithin(path, one.BaseName)) is { } declared
            ? ActivityFolders.PathOf(producer, declared) + path[declared.BaseName.Length..]
            : producer.OutputPatterns.Count > 0 ? RefPath.Join(ActivityFolders.OutputDirOf(producer), path) : null;

        // An output starts with the files of an input only if the author read them by that path.
        return ActivityFolders.CountPathInputs(workspace.Order.Spec) > 0
            || !workspace.Outputs.Any(place => RefPath.IsWithin($"{workspace.AgentDir}/{written}", place.WorkPath))
                ? written : null;
    }
}
