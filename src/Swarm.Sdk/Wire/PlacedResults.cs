using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>Gives the results of an activity their paths in the results folder.</summary>
internal static class PlacedResults
{
    /// <summary>The results among an activity's outputs, with paths that start at the results folder.</summary>
    internal static DataPlaces Of(ActivitySummary activity, DataPlaces outputs)
    {
        ILookup<string, string> places = activity.Layout
            .Place(activity.Name, [.. outputs.Files.Select(file => file.Path), .. outputs.EmptyDirectories])
            .ToLookup(one => one.Output, one => one.Path, StringComparer.Ordinal);
        return outputs with
        {
            Files = [.. outputs.Files.SelectMany(file => places[file.Path].Select(path => file with { Path = path }))],
            EmptyDirectories = [.. outputs.EmptyDirectories.SelectMany(path => places[path])],
        };
    }
}
