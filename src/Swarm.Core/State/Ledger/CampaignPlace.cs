namespace Swarm.Core.State.Ledger;

/// <summary>The place of a campaign among its owner's; the lowest goes first.</summary>
/// <param name="Priority">Its priority, with what it has gained by ageing.</param>
/// <param name="Usage">Its share and turn, if the policy shares fairly.</param>
/// <param name="First">Its next activity.</param>
internal readonly record struct CampaignPlace(long Priority, (double Share, long Turn) Usage, ReadyActivity First)
    : IComparable<CampaignPlace>
{
    /// <inheritdoc/>
    public int CompareTo(CampaignPlace other) =>
        (other.Priority, other.First.Priority).CompareTo((Priority, First.Priority)) is not 0 and int byPriority
            ? byPriority : (Usage, First, First.Campaign).CompareTo((other.Usage, other.First, other.First.Campaign));
}
