namespace Swarm.Sdk.Authoring;

/// <summary>Checks the places in the results folder that are known before dispatch.</summary>
internal static class ResultPlaces
{
    /// <summary>
    /// One problem for each result in the place of another activity's. The model finds equal places that both save.
    /// </summary>
    internal static IEnumerable<CampaignProblem> Nested(CampaignGraph graph)
    {
        (string Activity, string Path)[] places =
            graph.Latest.Any(one => one.Results.Count > 0) ? [.. PlacesOf(graph)] : [];
        ILookup<string, string> owners = places.ToLookup(place => place.Path, place => place.Activity);
        return
            from inner in places
            from outer in RefPath.WithFolders(inner.Path)
            from owner in owners[outer].TakeWhile(one => one != inner.Activity).Take(1)
            select new CampaignProblem(
                inner.Activity,
                $"it saves a result as '{Printable.Of(inner.Path)}', but '{Printable.Of(outer)}' is a result of "
                    + $"'{Printable.Of(owner, 60)}'",
                "give each a place of its own, of which neither is inside the other");
    }

    /// <summary>One problem for each result that would replace an input of its campaign.</summary>
    /// <param name="frozen">The campaign.</param>
    /// <param name="folder">The results folder.</param>
    internal static IEnumerable<CampaignProblem> OnInputs(FrozenCampaign frozen, string folder)
    {
        Lazy<InputPaths> inputs = new(() => InputPaths.Of(frozen));
        IEnumerable<(string Activity, string Path)> inBodies = frozen.Graph.Latest
            .SelectMany(activity => activity.WithBodies().Skip(1))
            .SelectMany(one => PlacesOf(one, new ResultLayout(one.Results, [""])));
        return PlacesOf(frozen.Graph).Concat(inBodies)
            .Select(place => (place.Activity, Path: Path.Combine(folder, place.Path)))
            .Where(place => File.Exists(place.Path) && inputs.Value.Contains(place.Path)
                && !ProjectFolder.Holds(frozen.Projects.GetValueOrDefault(place.Activity), place.Path))
            .Select(place => new CampaignProblem(
                place.Activity,
                $"its result would replace '{Printable.Of(place.Path, 300)}', which is an input of the campaign",
                "give --results another folder, or the result another path"));
    }

    /// <summary>A problem if the results would be saved into a folder that an activity reads.</summary>
    /// <param name="graph">The campaign.</param>
    /// <param name="folder">The results folder.</param>
    internal static IEnumerable<CampaignProblem> InInputFolder(CampaignGraph graph, string folder)
    {
        HashSet<string> above = [.. RefPath.WithFolders(RealPaths.Of(folder))];
        return graph.Latest.SelectMany(activity => activity.WithBodies())
            .SelectMany(activity => activity.Inputs, (activity, input) => (activity.Name, Path: input.Ref switch
            {
                DataRef.Uri { Scheme: "file" or "local" } uri => uri.Rest,
                DataRef.Relative bundled => UserFiles.PathOf(bundled.Path),
                _ => null,
            }))
            .DistinctBy(read => read.Path)
            .Where(read => Directory.Exists(read.Path) && above.Contains(RealPaths.Of(read.Path))).Take(1)
            .Select(read => new CampaignProblem(
                read.Name,
                $"it reads the folder '{Printable.Of(read.Path!, 300)}', which the results would change",
                "give --results a folder outside it"));
    }

    private static IEnumerable<(string Activity, string Path)> PlacesOf(CampaignGraph graph) =>
        graph.Settings.IsOpen ? graph.Latest.SelectMany(one => PlacesOf(one, new ResultLayout(one.Results, [""])))
        : graph.Activities.Index().Where(one => one.Item is { IsIntermediate: false, Outputs.Count: > 0 })
            .SelectMany(one => PlacesOf(one.Item, ResultLayout.Of(graph, one.Index, hasEnded: true)));

    private static IEnumerable<(string Activity, string Path)> PlacesOf(ActivitySpec activity, ResultLayout layout) =>
        layout.RootsOf(activity.Name, activity.Outputs.Select(output => output.BaseName))
            .Select(path => (activity.Name, path));
}
