using Swarm.Sdk.Views;

namespace Swarm.Dashboard.Campaigns;

/// <summary>What the heading of a campaign shows beyond its trace.</summary>
/// <param name="Latest">The latest campaigns of the swarm, newest first; empty in a report.</param>
/// <param name="Metadata">The campaign's own metadata.</param>
public sealed record CampaignContext(
    IReadOnlyList<CampaignSummary> Latest, IReadOnlyDictionary<string, string> Metadata)
{
    public const int MaxCampaigns = 1000;

    public static CampaignContext None { get; } = new([], new Dictionary<string, string>());

    /// <summary>Whether a campaign is known to be gone, and not merely too old to be listed.</summary>
    public bool IsDeleted(string id) => Latest.Count is > 0 and < MaxCampaigns && Latest.All(one => one.Id != id);

    public bool IsPinned(string id) => Latest.Any(one => one.Id == id && one.IsPinned);

    public string? SuccessorOf(string id) => Latest.FirstOrDefault(one => one.Id == id)?.SupersededBy;

    /// <summary>The ids of the campaigns that resume one, newest first.</summary>
    public IReadOnlyList<string> Resuming(string id) =>
        [.. Latest.Where(one => one.ResumedFrom == id).Select(one => one.Id)];
}
