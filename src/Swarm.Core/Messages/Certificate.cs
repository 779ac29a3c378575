using Swarm.Core.Views;

namespace Swarm.Core.Messages;

/// <summary>A quorum of signed commit votes for one batch, which proves that the committee decided it.</summary>
/// <param name="Slot">The slot.</param>
/// <param name="Ballot">The deciding ballot.</param>
/// <param name="Batch">The digest of the batch.</param>
/// <param name="Commits">The votes, one per voter.</param>
public sealed record Certificate(Slot Slot, int Ballot, Digest Batch, IReadOnlyList<SignedVote> Commits)
{
    /// <summary>
    /// Why the certificate does not prove that the committee decided the batch for the slot; null if it is valid.
    /// </summary>
    public string? Validate(Slot slot, Digest batch, Committee committee)
    {
        if (Slot != slot || Batch != batch)
        {
            return "the certificate is for another slot or batch";
        }

        int votes = Commits
            .Where(vote => vote.Slot == slot && vote.Ballot == Ballot && vote.Batch == batch)
            .Where(vote => vote.IsSigned && vote.Phase == VotePhase.Commit && committee.RankOf(vote.Voter) >= 0)
            .Select(vote => vote.Voter).Distinct().Count();
        return votes >= committee.Quorum.Size ? null : $"the certificate has {votes} votes of {committee.Quorum.Size}";
    }
}
