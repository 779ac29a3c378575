using Swarm.Dashboard.Campaigns;
using Swarm.Dashboard.Components;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;

namespace Swarm.Dashboard.Pages;

/// <summary>A campaign with its first results, under their paths in the results tree, and their copies.</summary>
/// <param name="FailureLogs">The paths of the logs of failed activities, which are shown on their pages.</param>
public sealed record DataModel(
    CampaignView View,
    IReadOnlyList<(ActivitySummary Activity, OutputFile File)> Results,
    IReadOnlyList<(ActivitySummary Activity, string Path)> FailureLogs,
    FileCopies Copies)
{
    internal static async Task<DataModel> ReadAsync(
        SwarmClient client, CampaignView view, TimeProvider time, CancellationToken cancellationToken)
    {
        string id = view.Trace.Id;
        List<ActivitySummary> completed = await ListAsync(new() { Outputs = OutputScope.Final });
        List<ActivitySummary> failed = await ListAsync(new() { States = [ActivityState.Failed], WithPlaces = true });
        FileCopies copies = await CopyReader.ReadAsync(
            client, id, [.. completed.Select(one => (one.Index, one.Name))], time, cancellationToken);

        // The log still names most files of an activity whose holders did not answer in time.
        IReadOnlyList<PublishedFile> logged = copies.Files.Count == completed.Count ? []
            : (await client.ShowCampaignAsync(id, new Sdk.Views.ActivityPage(Limit: 1), cancellationToken)).Published;
        IEnumerable<(ActivitySummary, OutputFile File)> results =
            from activity in completed
            let outputs = copies.Files.GetValueOrDefault(activity.Index)
                ?? [.. logged.Where(one => one.Activity == activity.Name).Select(one => one.File)]
            from file in PlacedResults.Of(activity, new DataPlaces(outputs, [])).Files
            select (activity, file);
        return new DataModel(
            view,
            [.. results.OrderBy(one => one.File.Path, StringComparer.Ordinal)],
            [.. failed.SelectMany(one => one.Layout.Place(one.Name, one.Logs), (one, log) => (one, log.Path))],
            copies);

        // One more than is shown makes the list say that it is cut.
        async Task<List<ActivitySummary>> ListAsync(ActivityFilter filter) => !view.Trace.HasMessages ? []
            : await client.ListActivitiesAsync(id, filter, cancellationToken).Take(FileList.MaxFiles + 1)
                .ToListAsync(cancellationToken);
    }
}
