using Swarm.Dashboard.Campaigns;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Dashboard.Pages;

/// <summary>A campaign with the first files that its final activities produced.</summary>
public sealed record DataModel(CampaignView View, IReadOnlyList<PublishedFile> Results)
{
    internal static async Task<DataModel> ReadAsync(
        SwarmClient client, CampaignView view, CancellationToken cancellationToken) => new(
        view,
        (await client.ShowCampaignAsync(view.Trace.Id, new Sdk.Views.ActivityPage(Limit: 1), cancellationToken))
            .Published);
}
