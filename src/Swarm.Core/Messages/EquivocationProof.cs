namespace Swarm.Core.Messages;

/// <summary>
/// Proof of equivocation: two votes that one member signed for different batches in the same ballot, in either phase. A
/// correct member prepares one batch per ballot and commits no other.
/// </summary>
public sealed record EquivocationProof(SignedVote First, SignedVote Second)
{
    /// <summary>Why the proof is invalid; null if it proves equivocation.</summary>
    public string? Problem
    {
        get
        {
            bool same = First.Voter == Second.Voter && First.Slot == Second.Slot
                && First.Ballot == Second.Ballot;
            return !First.IsSigned || !Second.IsSigned ? "one of the two votes is not signed"
                : !same || First.Batch == Second.Batch ? "the two votes do not contradict each other" : null;
        }
    }
}
