namespace Swarm.Model;

/// <summary>Checks generated activities against the bounds that a generator above them states.</summary>
/// <param name="join">The name of that generator's join, for messages.</param>
/// <param name="bounds">The bounds.</param>
/// <param name="problems">Receives what exceeds them.</param>
internal sealed class BoundsCheck(string join, ExpansionBounds bounds, ProblemList problems)
{
    private readonly DataRef[] _data = [.. bounds.Data.Select(DataRef.Parse)];

    /// <summary>Checks the number of activities below the generator, and the depth of the last sub-campaign.</summary>
    internal void CheckSize(long activities, int depth)
    {
        if (activities > bounds.MaxActivities)
        {
            Add(
                null,
                $"there would be {activities} activities, more than {bounds.MaxActivities}",
                "raise MaxActivities");
        }

        if (depth > bounds.MaxDepth)
        {
            Add(null, $"sub-campaigns would be {depth} levels deep, more than {bounds.MaxDepth}", "raise MaxDepth");
        }
    }

    internal void Check(ActivitySpec activity)
    {
        // Generators and joins start no program.
        if (activity.Plugin != Expansion.Plugin && !bounds.Plugins.Contains(activity.Plugin))
        {
            Add(activity.Name, $"it uses the plugin '{Printable.Of(activity.Plugin, 60)}'", "add it to Plugins");
        }

        if (bounds.Placements.Count > 0 && !bounds.Placements.Contains(activity.Placement.ToString()))
        {
            Add(activity.Name, $"it is placed on '{activity.Placement}'", "add that to Placements");
        }

        IEnumerable<DataRef> read = activity.Inputs.SelectMany(input => input.Mirrors.Prepend(input.Ref))
            .Where(data => data is not (DataRef.Output or DataRef.Folder));
        foreach (DataRef data in read.Concat(activity.Outputs.Where(data => data is DataRef.At or DataRef.Uri)))
        {
            if (!_data.Any(root => IsWithin(data, root)))
            {
                Add(activity.Name, $"it uses '{Printable.Of(data.Redacted, 200)}'", "add it or its folder to Data");
            }
        }
    }

    private static bool IsWithin(DataRef data, DataRef root) => (data, root) switch
    {
        (DataRef.Relative file, DataRef.Relative folder) => RefPath.IsWithin(file.Path, folder.Path),
        (DataRef.At file, DataRef.At folder) =>
            file.Place == folder.Place && file.IsAbsolute == folder.IsAbsolute
            && RefPath.IsWithin(file.Path, folder.Path),
        (DataRef.Uri file, DataRef.Uri folder) =>
            file.Scheme == folder.Scheme && RefPath.IsWithin(file.Rest, folder.Rest.TrimEnd('/'))
            && !Uri.UnescapeDataString(file.Rest).Split('/', '\\', '?', '#', ';').Contains(".."),
        _ => false,
    };

    private void Add(string? activity, string what, string remedy) =>
        problems.Add(activity, what, $"{remedy} in the bounds of '{Printable.Of(join, 60)}'");
}
