using Swarm.Core.Primitives;

namespace Swarm.Core.Messages;

/// <summary>The value that one round decides: many assignments under one set of votes.</summary>
/// <param name="Items">The assignments, in the proposer's order; may be empty.</param>
public sealed record Batch(IReadOnlyList<BatchItem> Items)
{
    /// <summary>The maximum number of assignments in a batch.</summary>
    public const int MaxItems = 512;

    /// <summary>
    /// The member that built it; default in a view whose proposers do not rotate. The deciding ballot does not show
    /// this, because its proposer may have been forced to repeat the batch.
    /// </summary>
    public MemberKey Proposer { get; init; }

    /// <summary>
    /// The digest that is voted on. It covers the swarm and the slot, so a vote cannot be replayed elsewhere.
    /// </summary>
    public Digest DigestIn(Digest swarm, Slot slot)
    {
        CanonicalBytes bytes = new("swarm batch");
        bytes.Add(swarm).Add(slot.Epoch).Add(slot.Bucket).Add(slot.Number).Add(Items.Count);
        foreach (BatchItem item in Items)
        {
            bytes.Add(item.Activity.Campaign.Text).Add(item.Activity.Index).Add(item.Attempt.Number).Add(item.Winner);
        }

        return (Proposer == default ? bytes : bytes.Add(Proposer)).Digest();
    }
}
