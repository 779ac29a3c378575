using Swarm.Core.Messages;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Consensus;

/// <summary>
/// The value that the proposer of a ballot above 0 may propose. Every member recomputes it from a quorum of ballot
/// changes, by the rule of PBFT's view change for authenticators (Castro, Liskov, ACM TOCS 20(4), 2002, section 4.4).
/// </summary>
/// <param name="Kind">
/// Whether the proposer must propose a given batch, may propose any, or needs more ballot changes.
/// </param>
/// <param name="Batch">The batch that it must propose.</param>
internal readonly record struct BallotChoice(BallotChoiceKind Kind, Digest Batch)
{
    /// <summary>Any batch may be proposed.</summary>
    internal static BallotChoice Free { get; } = new(BallotChoiceKind.Free, default);

    private static BallotChoice Unknown { get; } = new(BallotChoiceKind.Unknown, default);

    /// <summary>
    /// Computes the choice from a proposal's justification, ignoring ballot changes from outside the committee.
    /// </summary>
    internal static BallotChoice In(PeerMessage.Proposal proposal, Committee committee, AgreementMode mode)
    {
        BallotChange[] changes =
        [
            .. proposal.Justification
                .Where(change => change.Slot == proposal.Slot && change.Ballot == proposal.Ballot)
                .Where(change => !change.Signature.IsEmpty && committee.RankOf(change.Voter) >= 0)
                .DistinctBy(change => change.Voter),
        ];
        return Of(changes, committee.Quorum, mode);
    }

    /// <summary>Computes the choice from the members' ballot changes, one per member.</summary>
    internal static BallotChoice Of(IReadOnlyCollection<BallotChange> changes, Quorum quorum, AgreementMode mode)
    {
        if (mode == AgreementMode.SingleVote)
        {
            // This mode has no locks. If an earlier ballot also decides, the first decision in the log wins.
            return changes.Count >= quorum.Size ? Free : Unknown;
        }

        foreach (BallotChange candidate in changes)
        {
            if (candidate.Lock is { } locked && IsForced(locked, changes, quorum))
            {
                return new BallotChoice(BallotChoiceKind.Forced, locked.Batch);
            }
        }

        return changes.Count(change => change.Lock is null) >= quorum.Size ? Free : Unknown;
    }

    // A quorum rules out a later decision for another batch, and f + 1 witnesses rule out a fabricated lock.
    private static bool IsForced(BallotMark locked, IReadOnlyCollection<BallotChange> changes, Quorum quorum)
    {
        int agreeing = changes.Count(change =>
            change.Lock is not { } other || other.Ballot < locked.Ballot || other == locked);
        int witnesses = changes.Count(change =>
            change.Seen.Any(seen => seen.Batch == locked.Batch && seen.Ballot >= locked.Ballot));
        return agreeing >= quorum.Size && witnesses >= quorum.Faults + 1;
    }
}
