using Swarm.Sdk.Authoring;
using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>
/// Gives the outputs of a project that lies in the results folder their places in that project, as a run by hand does.
/// Steps that share a project keep their own folders, because their files would replace each other.
/// </summary>
/// <param name="record">The campaign's record.</param>
/// <param name="folder">The results folder.</param>
internal sealed class ProjectResults(DispatchRecord record, string folder)
{
    // The path of each activity's project from the results folder.
    private readonly Dictionary<string, string> _places = (
        from same in record.Projects.GroupBy(one => one.Value, one => one.Key)
        let root = RealPaths.Of(Path.GetFullPath(folder))
        where same.Count() == 1 && RefPath.IsWithin(same.Key, root)
        select (same.First(), same.Key[root.Length..].TrimStart('/'))).ToDictionary();

    /// <summary>An activity with its project in place of its own folder. Other places stay as they are.</summary>
    internal ActivitySummary Place(ActivitySummary activity)
    {
        if (activity.State != ActivityState.Completed || !_places.TryGetValue(activity.Name, out string? project))
        {
            return activity;
        }

        SavedOutput own = new("", activity.Name);
        SavedOutput[] places = [.. activity.Layout.Saved.Select(saved => saved == own ? new("", project) : saved)];
        return activity with { Layout = activity.Layout with { Saved = places } };
    }
}
