namespace Swarm.Core.Ledger;

/// <summary>An activity that can run, in its order within its campaign.</summary>
/// <param name="Urgency">How much the policy wants it to go before others.</param>
/// <param name="Accepted">The place of its campaign in the log; earlier campaigns go first among equals.</param>
/// <param name="IsSuspect">Whether agents were lost with it; such go last of their campaign.</param>
/// <param name="Campaign">The campaign.</param>
/// <param name="Index">The place of the activity there.</param>
internal readonly record struct ReadyActivity(
    long Urgency, ulong Accepted, bool IsSuspect, CampaignId Campaign, int Index) : IComparable<ReadyActivity>
{
    /// <summary>The priority that its author gave it; it counts before everything else.</summary>
    internal short Priority { get; init; }

    /// <summary>The activity.</summary>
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
