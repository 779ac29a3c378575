using Swarm.Analysis.Provenance;
using Swarm.Analysis.Statistics;
using Swarm.Dashboard.Campaigns;
using Swarm.Dashboard.Display;
using Swarm.Sdk.Views;

namespace Swarm.Dashboard.Pages;

/// <summary>The list of campaigns with its filters, each of which is empty if it is not set.</summary>
public sealed record CampaignsModel(
    IReadOnlyList<CampaignSummary> All, DateTimeOffset Now, string Search, string State, string Owner, int Page)
{
    public const int MaxCampaigns = CampaignContext.MaxCampaigns;

    public IReadOnlyList<HealthRow> Problems { get; init; } = [];

    public MetadataFilter Where { get; init; } = MetadataFilter.None;

    /// <summary>The metadata that has been read, by id: for a condition, or of failed sets.</summary>
    public IReadOnlyDictionary<string, Fetched<CampaignMetadata>> Metadata { get; init; } =
        new Dictionary<string, Fetched<CampaignMetadata>>();

    /// <summary>How many activities of a campaign are stalled, by id; empty while no work is.</summary>
    public IReadOnlyDictionary<string, int> Stalled { get; init; } = new Dictionary<string, int>();

    public string Url =>
        Urls.Home.With("q", Search).With("where", Where.Text).With("state", State).With("owner", Owner);

    /// <summary>Why the condition may miss campaigns; null if it does not.</summary>
    public string? Gap => Where.Condition is null ? Where.Problem
        : Candidates().Count(one => MetadataOf(one) is null) is > 0 and int unread
            ? $"The metadata of {Quantities.Count(unread, "campaign")} has not been read yet." : null;

    /// <summary>The campaigns that pass all filters but the one on metadata.</summary>
    public IEnumerable<CampaignSummary> Candidates() =>
        All.Where(campaign => (State.Length == 0 || StateStyle.Of(campaign.State).Key == State)
            && (Owner.Length == 0 || campaign.Owner == Owner)
            && $"{campaign.Name} {campaign.Id}".Contains(Search.Trim(), StringComparison.OrdinalIgnoreCase));

    public IReadOnlyList<CampaignSummary> Matching() =>
    [
        .. Candidates().Where(one => !Where.IsSet
            || (Where.Condition is (string key, string value) && MetadataOf(one)?.GetValueOrDefault(key) == value)),
    ];

    public IReadOnlyDictionary<string, string>? MetadataOf(CampaignSummary campaign) =>
        Metadata.GetValueOrDefault(campaign.Id)?.Value?.Own;
}
