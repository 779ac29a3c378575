using Swarm.Dashboard.Display;
using Swarm.Sdk.Views;

namespace Swarm.Dashboard.Pages;

/// <summary>The list of campaigns with its filters, each of which is empty if it is not set.</summary>
public sealed record CampaignsModel(
    IReadOnlyList<CampaignSummary> All, DateTimeOffset Now, string Search, string State, string Owner, int Page)
{
    public const int MaxCampaigns = 1000;

    public string Url => "/".With("q", Search).With("state", State).With("owner", Owner);

    public IReadOnlyList<CampaignSummary> Matching() =>
    [
        .. All.Where(campaign => (State.Length == 0 || StateStyle.Of(campaign.State).Key == State)
            && (Owner.Length == 0 || campaign.Owner == Owner)
            && $"{campaign.Name} {campaign.Id}".Contains(Search.Trim(), StringComparison.OrdinalIgnoreCase)),
    ];
}
