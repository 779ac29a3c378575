using Swarm.Core.Consensus;
using Swarm.Core.Ledger;
using Swarm.Core.Membership;

namespace Swarm.Core.Scheduling;

/// <summary>
/// The last bid that was said in a bucket: to say it again only when it changed or may have been lost, and to know what
/// may still be given by it.
/// </summary>
/// <param name="proposer">Who heard it.</param>
/// <param name="bid">The bid, with items of its own.</param>
internal sealed class SaidBid(MemberKey proposer, Bid bid)
{
    // A decision by an older word is in the log by then.
    private const long OldWordMicros = 50_000;

    private int _itemsLeft = bid.Items.Count;
    private int _roomLeft = bid.BudgetMilliCores;
    private (int MilliCores, Instant Until) _before;

    /// <summary>When it was said.</summary>
    internal required Instant At { get; init; }

    /// <summary>What the proposer should have heard of before it decides anew.</summary>
    internal required (Slot, int, long, long) News { get; init; }

    /// <summary>Whether it leaves nothing out because memory or accelerators are in use.</summary>
    internal required bool IsWhole { get; init; }

    /// <summary>Whether the bidder may expect to be chosen.</summary>
    internal required bool IsHopeful { get; init; }

    /// <summary>
    /// Since when the bidder should have been given something while nobody is given anything, or told the whole
    /// committee so.
    /// </summary>
    internal Instant? OwedSince { get; set; }

    /// <summary>Who heard it.</summary>
    internal MemberKey Proposer => proposer;

    /// <summary>Whether at least half of what was offered is still to be had.</summary>
    internal bool IsAmple => IsWhole
        && _itemsLeft > 0 && _itemsLeft >= bid.Items.Count / 2
        && _roomLeft > 0 && _roomLeft >= bid.BudgetMilliCores / 2;

    /// <summary>Whether another bid says the same to the same agent.</summary>
    internal bool Says(MemberKey hearer, Bid other, (Slot, int, long, long) news) =>
        hearer == proposer && other.BudgetMilliCores == bid.BudgetMilliCores && news == News
        && (other.FreeMemoryBytes, other.FreeGpus) == (bid.FreeMemoryBytes, bid.FreeGpus);

    /// <summary>Takes note that this agent or another got something.</summary>
    internal void OnOpened(bool isOwn, int milliCores)
    {
        OwedSince = null;
        _itemsLeft--;
        if (isOwn)
        {
            _roomLeft -= milliCores;
            _before.MilliCores -= milliCores;
        }
    }

    /// <summary>It takes the place of an earlier one, by which something may still be decided.</summary>
    internal void Replace(SaidBid earlier, CampaignLedger ledger, Instant now)
    {
        int promised = earlier.LeftIn(ledger);
        _before = earlier._before.MilliCores > promised && now < earlier._before.Until
            ? earlier._before : (promised, now.Plus(OldWordMicros));
    }

    /// <summary>
    /// The most that this agent may still be given by this word or the one before it, in thousandths of a core.
    /// </summary>
    internal int PromisedAt(Instant now, CampaignLedger ledger) =>
        Math.Max(LeftIn(ledger), now < _before.Until ? _before.MilliCores : 0);

    // Nobody is given more than is still ready of what it offered.
    private int LeftIn(CampaignLedger ledger)
    {
        int left = 0;
        for (int i = 0; i < bid.Items.Count && left < _roomLeft; i++)
        {
            BidItem item = bid.Items[i];
            left += ledger.IsReady(item.Activity, item.Attempt)
                ? ledger.Find(item.Activity.Campaign)!.Spec(item.Activity.Index).Resources.MilliCores : 0;
        }

        return Math.Max(0, Math.Min(left, _roomLeft));
    }
}
