namespace Swarm.Core.Policies;

/// <summary>
/// FIFO order, on the agent with the minimum completion time (Braun and others, Journal of Parallel and Distributed
/// Computing 61, 2001).
/// </summary>
internal sealed class GreedyPolicy : ISchedulingPolicy
{
    /// <inheritdoc/>
    public bool BindsEarly => false;

    /// <inheritdoc/>
    public long Urgency(ReadyWork work) => CandidateSelection.FifoUrgency(work);

    /// <inheritdoc/>
    public int Choose(ReadyWork work, IReadOnlyList<Candidate> candidates) =>
        CandidateSelection.ArgMin(candidates, candidate => candidate.DoneMicros(work));
}
