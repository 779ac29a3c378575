using Swarm.Dashboard.Campaigns;
using Swarm.Dashboard.Components;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Dashboard.Pages;

/// <summary>A campaign with the first files that its final activities produced, and their copies.</summary>
public sealed record DataModel(CampaignView View, IReadOnlyList<PublishedFile> Results, FileCopies Copies)
{
    internal static async Task<DataModel> ReadAsync(
        SwarmClient client, CampaignView view, TimeProvider time, CancellationToken cancellationToken)
    {
        string id = view.Trace.Id;
        IReadOnlyList<PublishedFile> results =
            (await client.ShowCampaignAsync(id, new Sdk.Views.ActivityPage(Limit: 1), cancellationToken)).Published;
        HashSet<string> shown = [.. results.Take(FileList.MaxFiles).Select(result => result.Activity)];

        // An activity whose long manifest is lost has no files among the results.
        if (view.Trace.HasMessages && results.Count < FileList.MaxFiles)
        {
            shown.UnionWith(await client
                .ListActivitiesAsync(id, new ActivityFilter { Outputs = OutputScope.Final }, cancellationToken)
                .Select(activity => activity.Name).Take(FileList.MaxFiles).ToListAsync(cancellationToken));
        }

        IEnumerable<(int, string)> activities =
            view.Trace.Activities.Where(one => shown.Contains(one.Name)).Select(one => (one.Index, one.Name));
        FileCopies copies = await CopyReader.ReadAsync(client, id, activities, time, cancellationToken);
        return new DataModel(view, results, copies);
    }
}
