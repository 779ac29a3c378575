namespace Swarm.Core.Policies;

/// <summary>First come, first served, on the agent that is free first. It ignores speed and data locality.</summary>
internal sealed class FcfsPolicy : ISchedulingPolicy
{
    /// <inheritdoc/>
    public bool BindsEarly => false;

    /// <inheritdoc/>
    public long Urgency(ReadyWork work) => CandidateSelection.FifoUrgency(work);

    /// <inheritdoc/>
    public int Choose(ReadyWork work, IReadOnlyList<Candidate> candidates) =>
        CandidateSelection.FirstFree(work, candidates);
}
