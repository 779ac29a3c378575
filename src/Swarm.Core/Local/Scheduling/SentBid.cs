using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;

namespace Swarm.Core.Local.Scheduling;

/// <summary>
/// The last bid sent for a bucket. It is used to resend only when the bid changed or may have been lost, and to track
/// what may still be assigned under it.
/// </summary>
/// <param name="proposer">The recipient.</param>
/// <param name="bid">The bid, with its own copy of the items.</param>
internal sealed class SentBid(MemberKey proposer, Bid bid)
{
    // By this time, any decision based on the previous bid is in the log.
    private const long PreviousBidMicros = 50_000;

    private int _itemsLeft = bid.Items.Count;
    private int _budgetLeft = bid.BudgetMilliCores;
    private (int MilliCores, Instant Until) _before;

    /// <summary>When it was sent.</summary>
    internal required Instant At { get; init; }

    /// <summary>The state that it was built from. A change requires a resend.</summary>
    internal required (Slot, int, long, long) Revision { get; init; }

    /// <summary>Whether no item was omitted for lack of memory or GPUs.</summary>
    internal required bool IsComplete { get; init; }

    /// <summary>Whether the bidder expects a proposal.</summary>
    internal required bool ExpectsProposal { get; init; }

    /// <summary>
    /// Since when the bidder has expected an assignment while none was made, or when it last notified the committee.
    /// </summary>
    internal Instant? OverdueSince { get; set; }

    /// <summary>The first proposer of the coming slots, which received it too; often the same member.</summary>
    internal required MemberKey Successor { get; init; }

    /// <summary>Whether both members received it.</summary>
    internal bool HasReached((MemberKey Proposer, MemberKey Successor) recipients) =>
        (recipients.Proposer == proposer || recipients.Proposer == Successor)
        && (recipients.Successor == proposer || recipients.Successor == Successor);

    /// <summary>Whether at least half of its items and budget are unused.</summary>
    internal bool IsMostlyUnused => IsComplete
        && _itemsLeft > 0 && _itemsLeft >= bid.Items.Count / 2
        && _budgetLeft > 0 && _budgetLeft >= bid.BudgetMilliCores / 2;

    /// <summary>Whether another bid is equivalent apart from its recipients.</summary>
    internal bool IsSameAs(Bid other, (Slot, int, long, long) revision) =>
        other.BudgetMilliCores == bid.BudgetMilliCores && revision == Revision
        && (other.FreeMemoryBytes, other.FreeGpus) == (bid.FreeMemoryBytes, bid.FreeGpus);

    /// <summary>Records an assignment to this agent or another.</summary>
    internal void OnOpened(bool isOwn, int milliCores)
    {
        OverdueSince = null;
        _itemsLeft--;
        if (isOwn)
        {
            _budgetLeft -= milliCores;
            _before.MilliCores -= milliCores;
        }
    }

    /// <summary>Supersedes an earlier bid, under which work may still be assigned.</summary>
    internal void Replace(SentBid earlier, CampaignLedger ledger, Instant now)
    {
        int promised = earlier.LeftIn(ledger);
        _before = earlier._before.MilliCores > promised && now < earlier._before.Until
            ? earlier._before : (promised, now.Plus(PreviousBidMicros));
    }

    /// <summary>The most millicores that may still be assigned under this bid or the previous one.</summary>
    internal int PromisedAt(Instant now, CampaignLedger ledger) =>
        Math.Max(LeftIn(ledger), now < _before.Until ? _before.MilliCores : 0);

    // The remaining budget, capped by the items that are still ready.
    private int LeftIn(CampaignLedger ledger)
    {
        int left = 0;
        for (int i = 0; i < bid.Items.Count && left < _budgetLeft; i++)
        {
            BidItem item = bid.Items[i];
            left += ledger.IsReady(item.Activity, item.Attempt)
                ? ledger.Find(item.Activity.Campaign)!.Spec(item.Activity.Index).Resources.MilliCores : 0;
        }

        return Math.Max(0, Math.Min(left, _budgetLeft));
    }
}
