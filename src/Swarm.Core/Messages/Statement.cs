using Swarm.Core.Primitives;

namespace Swarm.Core.Messages;

/// <summary>
/// The digests that members sign. Each covers a purpose, the swarm, the position of the decision, the content and the
/// signer, so a signature cannot be replayed in another swarm, epoch, slot or ballot, or for another member.
/// </summary>
internal static class Statement
{
    private const string VotePurpose = "swarm vote";
    private const string ChangePurpose = "swarm new ballot";
    private const string CutPurpose = "swarm cut";
    private const string RingPurpose = "swarm rings";
    private const string SuspicionPurpose = "swarm suspicion";

    /// <summary>The digest of a vote. A proposal is signed as its proposer's vote in the first phase.</summary>
    internal static Digest Of(SignedVote vote, Digest swarm) =>
        Begin(VotePurpose, swarm, vote.Slot).Add(vote.Ballot).Add((long)vote.Phase)
            .Add(vote.Batch).Add(vote.Voter).Digest();

    /// <summary>The digest of a ballot change.</summary>
    internal static Digest Of(BallotChange change, Digest swarm)
    {
        CanonicalBytes bytes = Begin(ChangePurpose, swarm, change.Slot).Add(change.Ballot);
        bytes.Add(change.Lock is null ? 0 : 1);
        if (change.Lock is { } mark)
        {
            bytes.Add(mark.Batch).Add(mark.Ballot);
        }

        bytes.Add(change.Seen.Count);
        foreach (BallotMark seen in change.Seen)
        {
            bytes.Add(seen.Batch).Add(seen.Ballot);
        }

        return bytes.Add(change.Voter).Digest();
    }

    /// <summary>The digest of a view vote.</summary>
    internal static Digest Of(ViewVote vote, Digest swarm) =>
        new CanonicalBytes(CutPurpose).Add(swarm).Add(vote.Epoch).Add(vote.View).Add(vote.Voter).Digest();

    /// <summary>The digest of a ring vote.</summary>
    internal static Digest Of(RingVote vote, Digest swarm) =>
        new CanonicalBytes(RingPurpose).Add(swarm).Add(vote.Epoch).Add(vote.Rings).Add(vote.Voter).Digest();

    /// <summary>The digest of a suspicion report.</summary>
    internal static Digest Of(SignedSuspicion report, long epoch, Digest swarm)
    {
        CanonicalBytes bytes = new(SuspicionPurpose);
        bytes.Add(swarm).Add(epoch).Add(report.Number).Add(report.Silent.Count);
        foreach (AgentId subject in report.Silent)
        {
            bytes.Add(subject.Text);
        }

        return bytes.Add(report.Observer).Digest();
    }

    private static CanonicalBytes Begin(string purpose, Digest swarm, Slot slot) =>
        new CanonicalBytes(purpose).Add(swarm).Add(slot.Epoch).Add(slot.Bucket).Add(slot.Number);
}
