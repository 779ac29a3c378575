namespace Swarm.Model;

/// <summary>
/// Says which output files of an activity are results, and where they go: the saved ones to their places, and those
/// that nothing reads into a folder named like the activity.
/// </summary>
/// <param name="Saved">The places that the author gave.</param>
/// <param name="Read">
/// The first segments of the paths that other activities or the program read; an empty one stands for all outputs.
/// </param>
internal sealed record ResultLayout(IReadOnlyList<SavedOutput> Saved, IReadOnlyList<string> Read)
{
    /// <summary>The layout that puts every output into the activity's folder.</summary>
    internal static ResultLayout Plain { get; } = new([], []);

    /// <summary>
    /// The layout of an activity. Until its campaign has ended, its program or a generator may still add readers.
    /// </summary>
    internal static ResultLayout Of(CampaignGraph graph, int index, bool hasEnded)
    {
        ActivitySpec activity = graph.Activities[index];
        string[] read = [.. graph.ReadOutputs[activity.Name]];
        bool isAllRead = read.Contains("") || GathersOnlySaved(graph, activity)
            || (graph.Settings.IsOpen && !hasEnded);
        foreach (int child in hasEnded || isAllRead ? [] : graph.Children(index))
        {
            isAllRead |= graph.Activities[child].Expansion is { IsDone: false };
        }

        return new ResultLayout(activity.Results, isAllRead ? [""] : read);
    }

    /// <summary>
    /// Whether an activity may have results, judged by what it declares and by a short list of files.
    /// </summary>
    internal bool MayHaveResults(ActivitySpec activity, OutputManifest? outputs)
    {
        if (activity.IsIntermediate || (Saved.Count == 0 && Read is [""]))
        {
            return false;
        }

        if (outputs?.Files is { } files)
        {
            return Place(activity.Name, [.. files.Select(file => file.Path)]).Any();
        }

        // A path that begins with no declared name may be inside any of them.
        string[] declared = [.. activity.Outputs.Select(output => output.BaseName)];
        return Saved.Count > 0 || Read.Count == 0 || activity.OutputPatterns.Count > 0
            || (declared.Length > 1 && declared.Except(Read).Any());
    }

    /// <summary>The results among the paths of an activity's output files, each with its path in the tree.</summary>
    internal IEnumerable<(string Output, string Path)> Place(string activity, IReadOnlyList<string> paths)
    {
        HashSet<string> read = ReadAmong(paths);
        foreach (string path in paths)
        {
            // The most specific place counts, so one file can be taken out of a saved folder.
            SavedOutput[] matching = [.. Saved.Where(saved => RefPath.IsWithin(path, saved.Output))];
            int longest = matching.Length == 0 ? -1 : matching.Max(saved => saved.Output.Length);
            foreach (SavedOutput saved in matching.Where(saved => saved.Output.Length == longest).Distinct())
            {
                yield return (path, RefPath.Join(saved.Path, path[longest..].TrimStart('/')));
            }

            if (matching.Length == 0 && !read.Contains(FirstSegmentOf(path)))
            {
                yield return (path, $"{activity}/{path}");
            }
        }
    }

    /// <summary>The paths in the tree of an activity's outputs, where a folder counts as one.</summary>
    internal IEnumerable<string> RootsOf(string activity, IEnumerable<string> paths) =>
        Place(activity, [.. paths.Select(FirstSegmentOf).Distinct()]).Select(one => one.Path)
            .Union(Saved.Where(saved => saved.Output.Length > 0).Select(saved => saved.Path));

    /// <summary>The part of a path before its first '/'.</summary>
    internal static string FirstSegmentOf(string path) => path.Split('/', 2)[0];

    // The outputs of a block's join are those of its items. They are not saved twice if each item saves its own.
    private static bool GathersOnlySaved(CampaignGraph graph, ActivitySpec join) =>
        join is { Plugin: Expansion.Plugin, Expansion: null, Inputs.Count: > 0 }
        && join.Inputs.All(input => input.Ref is DataRef.Output output && graph.TryFind(output.Activity, out int item)
            && (SavesAll(graph.Activities[item]) || GathersOnlySaved(graph, graph.Activities[item])));

    private static bool SavesAll(ActivitySpec activity) =>
        activity.Results.Any(saved => saved.Output.Length == 0)
        || (activity is { Results.Count: > 0, OutputPatterns.Count: 0 }
            && activity.Outputs.All(output => activity.Results.Any(saved => saved.Output == output.BaseName)));

    // A folder counts as read if any part of it is. A reference may leave out the folder's name.
    private HashSet<string> ReadAmong(IReadOnlyList<string> paths)
    {
        HashSet<string> all = [.. paths.Select(FirstSegmentOf)];
        HashSet<string> inner = [.. Read.Where(name => !all.Contains(name))];
        return inner.Contains("") ? all :
        [
            .. Read,
            .. paths.Where(path => inner.Count > 0 && path.Split('/').Any(inner.Contains)).Select(FirstSegmentOf),
        ];
    }
}
