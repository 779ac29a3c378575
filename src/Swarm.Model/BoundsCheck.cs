namespace Swarm.Model;

/// <summary>Checks generated activities against the bounds that a generator above them states.</summary>
/// <param name="join">The name of that generator's join; null for a program, which may bundle any file.</param>
/// <param name="bounds">The bounds.</param>
/// <param name="problems">Receives what exceeds them.</param>
internal sealed class BoundsCheck(string? join, ExpansionBounds bounds, ProblemList problems)
{
    private readonly HashSet<string> _plugins = [.. bounds.Plugins];
    private readonly HashSet<string> _placements = [.. bounds.Placements];
    private readonly HashSet<(string, string)> _roots = [.. bounds.Data.Select(DataRef.Parse).Select(LocationOf)];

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
        if (activity.Plugin != Expansion.Plugin && !_plugins.Contains(activity.Plugin))
        {
            Add(activity.Name, $"it uses the plugin '{Printable.Of(activity.Plugin, 60)}'", "add it to Plugins");
        }

        if (_placements.Count > 0 && !_placements.Contains(activity.Placement.ToString()))
        {
            Add(activity.Name, $"it is placed on '{activity.Placement}'", "add that to Placements");
        }

        IEnumerable<DataRef> read = activity.Inputs.SelectMany(input => input.Mirrors.Prepend(input.Ref))
            .Where(data => data is not (DataRef.Output or DataRef.Folder));
        CheckData(activity, read.Concat(activity.Outputs.Where(data => data is DataRef.At or DataRef.Uri)));
    }

    internal void CheckData(ActivitySpec activity, IEnumerable<DataRef> used)
    {
        foreach (DataRef data in used.Where(data => (join is not null || data is DataRef.At or DataRef.Uri)
            && !Allows(data)))
        {
            Add(activity.Name, $"it uses '{Printable.Of(data.Redacted, 200)}'", "add it or its folder to Data");
        }
    }

    internal void Add(string? activity, string what, string remedy) => problems.Add(
        activity, what, $"{remedy} in the bounds of {(join is null ? "the program" : $"'{Printable.Of(join, 60)}'")}");

    private static (string Store, string Path) LocationOf(DataRef data) => data switch
    {
        DataRef.At at => ($"{at.Place}://{(at.IsAbsolute ? "/" : "")}", at.Path),
        DataRef.Uri uri => ($"{uri.Scheme}:", uri.Rest.TrimEnd('/')),
        DataRef.Relative relative => ("", relative.Path),
        _ => throw Invariant.Unreachable(data),
    };

    // Unlike other paths, that of a URI is not normalized.
    private bool Allows(DataRef data) =>
        LocationOf(data) is var (store, path)
        && RefPath.WithFolders(path).Append("").Any(folder => _roots.Contains((store, folder)))
        && (data is not DataRef.Uri || !Uri.UnescapeDataString(path).Split('/', '\\', '?', '#', ';').Contains(".."));
}
