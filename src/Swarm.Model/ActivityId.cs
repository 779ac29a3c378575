namespace Swarm.Model;

/// <summary>Identifies an activity by its campaign and its index in the campaign's DAG.</summary>
/// <param name="Campaign">The campaign.</param>
/// <param name="Index">The zero-based index in <see cref="CampaignGraph.Activities"/>.</param>
public readonly record struct ActivityId(CampaignId Campaign, int Index) : IComparable<ActivityId>
{
    /// <inheritdoc/>
    public int CompareTo(ActivityId other)
    {
        int campaign = Campaign.CompareTo(other.Campaign);
        return campaign != 0 ? campaign : Index.CompareTo(other.Index);
    }

    /// <inheritdoc/>
    public override string ToString() => $"{Campaign}/{Index}";

    /// <summary>Whether <paramref name="left"/> sorts before <paramref name="right"/>.</summary>
    public static bool operator <(ActivityId left, ActivityId right) => left.CompareTo(right) < 0;

    /// <summary>Whether <paramref name="left"/> sorts after <paramref name="right"/>.</summary>
    public static bool operator >(ActivityId left, ActivityId right) => left.CompareTo(right) > 0;

    /// <summary>Whether <paramref name="left"/> sorts before or with <paramref name="right"/>.</summary>
    public static bool operator <=(ActivityId left, ActivityId right) => left.CompareTo(right) <= 0;

    /// <summary>Whether <paramref name="left"/> sorts after or with <paramref name="right"/>.</summary>
    public static bool operator >=(ActivityId left, ActivityId right) => left.CompareTo(right) >= 0;
}
