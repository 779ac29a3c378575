namespace Swarm.Core.State.Ledger;

/// <summary>A ready activity and its sort key.</summary>
/// <param name="Urgency">Its urgency under the policy; higher goes first.</param>
/// <param name="Accepted">The log position of its campaign; earlier campaigns win ties.</param>
/// <param name="IsSuspect">
/// Whether it is a suspected poison task, which sorts last among its campaign's equally urgent activities.
/// </param>
/// <param name="Campaign">The campaign.</param>
/// <param name="Index">The activity's index.</param>
internal readonly record struct ReadyActivity(
    long Urgency, ulong Accepted, bool IsSuspect, CampaignId Campaign, int Index) : IComparable<ReadyActivity>
{
    /// <summary>The priority that its author gave it, which is compared first.</summary>
    internal short Priority { get; init; }

    internal ActivityId Activity => new(Campaign, Index);

    /// <inheritdoc/>
    public int CompareTo(ReadyActivity other)
    {
        if (Priority != other.Priority)
        {
            return other.Priority.CompareTo(Priority);
        }

        int urgency = other.Urgency.CompareTo(Urgency);
        if (urgency != 0)
        {
            return urgency;
        }

        int accepted = Accepted.CompareTo(other.Accepted);
        if (accepted != 0)
        {
            return accepted;
        }

        int suspect = IsSuspect.CompareTo(other.IsSuspect);
        return suspect != 0 ? suspect : Index.CompareTo(other.Index);
    }
}
