using Swarm.Dashboard.Campaigns;
using Swarm.Dashboard.Components;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Dashboard.Pages;

/// <summary>A campaign with its first results and their copies.</summary>
public sealed record DataModel(CampaignView View, IReadOnlyList<PublishedFile> Results, FileCopies Copies)
{
    internal static async Task<DataModel> ReadAsync(
        SwarmClient client, CampaignView view, TimeProvider time, CancellationToken cancellationToken)
    {
        string id = view.Trace.Id;
        IReadOnlyList<PublishedFile> results =
            (await client.ShowCampaignAsync(id, new Sdk.Views.ActivityPage(Limit: 1), cancellationToken)).Published;
        HashSet<string> shown = [.. results.Take(FileList.MaxFiles).Select(result => result.Activity)];

        // The report lacks the results of activities that have dependants, and those whose long manifest is lost.
        List<ActivitySummary> others = !view.Trace.HasMessages || results.Count >= FileList.MaxFiles ? [] : await client
            .ListActivitiesAsync(id, new ActivityFilter { Outputs = OutputScope.Final }, cancellationToken)
            .Where(activity => !shown.Contains(activity.Name)).Take(FileList.MaxFiles).ToListAsync(cancellationToken);
        shown.UnionWith(others.Select(activity => activity.Name));

        IEnumerable<(int, string)> activities =
            view.Trace.Activities.Where(one => shown.Contains(one.Name)).Select(one => (one.Index, one.Name));
        FileCopies copies = await CopyReader.ReadAsync(client, id, activities, time, cancellationToken);
        return new DataModel(view, [.. results, .. others.SelectMany(one => ResultsOf(one, copies))], copies);
    }

    private static IEnumerable<PublishedFile> ResultsOf(ActivitySummary activity, FileCopies copies)
    {
        IReadOnlyList<OutputFile> files = copies.Files.GetValueOrDefault(activity.Index, []);
        HashSet<string> paths =
            [.. activity.Layout.Place(activity.Name, [.. files.Select(file => file.Path)]).Select(one => one.Output)];
        return files.Where(file => paths.Contains(file.Path))
            .Select(file => new PublishedFile(activity.Name, activity.Agent, "", "", file));
    }
}
