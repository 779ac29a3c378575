namespace Swarm.Core.Policies;

/// <summary>
/// FIFO order, on the agent with the lowest <see cref="SwarmPlusCost"/>, with random tie-breaking. Assigned work queues
/// at its agent.
/// </summary>
internal sealed class SwarmPlusPolicy : ISchedulingPolicy
{
    /// <inheritdoc/>
    public bool BindsEarly => true;

    /// <inheritdoc/>
    public long Urgency(ReadyWork work) => CandidateSelection.FifoUrgency(work);

    /// <inheritdoc/>
    public int Choose(ReadyWork work, IReadOnlyList<Candidate> candidates) =>
        CandidateSelection.ArgMin(candidates,
            candidate => (SwarmPlusCost.Of(work, candidate), CandidateSelection.TieBreaker(work, candidate)));
}
