namespace Swarm.Sdk.Authoring;

/// <summary>Checks the places in the results folder that are known before dispatch.</summary>
internal static class ResultPlaces
{
    /// <summary>One problem for each result that would replace an input of its campaign.</summary>
    /// <param name="frozen">The campaign.</param>
    /// <param name="folder">The results folder.</param>
    internal static IEnumerable<CampaignProblem> OnInputs(FrozenCampaign frozen, string folder)
    {
        Lazy<InputPaths> inputs = new(() => InputPaths.Of(frozen));
        IEnumerable<(string Activity, string Path)> inBodies = frozen.Graph.Activities
            .SelectMany(activity => activity.WithBodies().Skip(1))
            .SelectMany(one => PlacesOf(one, new ResultLayout(one.Results, [""])));
        return PlacesOf(frozen.Graph).Concat(inBodies)
            .Select(place => (place.Activity, Path: Path.Combine(folder, place.Path)))
            .Where(place => File.Exists(place.Path) && inputs.Value.Contains(place.Path))
            .Select(place => new CampaignProblem(
                place.Activity,
                $"its result would replace '{Printable.Of(place.Path, 300)}', which is an input of the campaign",
                "give --results another folder, or the result another path"));
    }

    private static IEnumerable<(string Activity, string Path)> PlacesOf(CampaignGraph graph) =>
        graph.Activities.Index().Where(one => one.Item is { IsIntermediate: false, Outputs.Count: > 0 })
            .SelectMany(one => PlacesOf(one.Item, ResultLayout.Of(graph, one.Index, hasEnded: true)));

    private static IEnumerable<(string Activity, string Path)> PlacesOf(ActivitySpec activity, ResultLayout layout) =>
        layout.RootsOf(activity.Name, activity.Outputs.Select(output => output.BaseName))
            .Select(path => (activity.Name, path));
}
