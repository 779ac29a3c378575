namespace Swarm.Core.Policies;

/// <summary>
/// Every eligible agent proposes itself and the lowest random draw wins, regardless of load. This is the first
/// generation of SWARM, which voted with classic PBFT.
/// </summary>
internal sealed class PbftPolicy : ISchedulingPolicy
{
    /// <inheritdoc/>
    public bool BindsEarly => true;

    /// <inheritdoc/>
    public long Urgency(ReadyWork work) => CandidateSelection.FifoUrgency(work);

    /// <inheritdoc/>
    public int Choose(ReadyWork work, IReadOnlyList<Candidate> candidates) =>
        CandidateSelection.ArgMin(candidates, candidate => CandidateSelection.TieBreaker(work, candidate));
}
