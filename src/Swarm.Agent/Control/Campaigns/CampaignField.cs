namespace Swarm.Agent.Control.Campaigns;

/// <summary>The part of a request that selects a campaign.</summary>
/// <param name="Selector">An id, an id prefix, a name, or <c>last</c>.</param>
/// <param name="Replace">Puts another selector into the request.</param>
internal sealed record CampaignField(string Selector, Action<string> Replace)
{
    /// <summary>For a request that selects no campaign, but searches all that the log has.</summary>
    internal static CampaignField None { get; } = new("", _ => { });

    /// <summary>Whether the request changes the campaign, so that it must not fall back to another user's.</summary>
    internal bool IsChanged { get; init; }

    /// <summary>The beginning of <c>CAMPAIGN/ACTIVITY/path</c>; null for a digest or <c>AGENT://path</c>.</summary>
    internal static CampaignField? InReference(string reference, Action<string> replace) =>
        !reference.Contains("://", StringComparison.Ordinal) && reference.Split('/', 2) is [var campaign, var rest]
            ? new CampaignField(campaign, id => replace($"{id}/{rest}")) : null;
}
