namespace Swarm.Core.State.Sites;

/// <summary>The unfinished work of one link.</summary>
internal sealed class SiteWork
{
    /// <summary>The activities whose open attempt the other site holds.</summary>
    internal SortedSet<ActivityId> Delegated { get; } = [];

    /// <summary>
    /// While the site is unreachable: since when each could run elsewhere, in broker time, or the maximum if it cannot.
    /// </summary>
    internal SortedDictionary<ActivityId, long> MovableSince { get; } = [];

    /// <summary>The campaigns that the other site delegated to this one.</summary>
    internal SortedSet<CampaignId> Hosted { get; } = [];
}
