namespace Swarm.Core.Scheduling.Policies;

/// <summary>
/// FIFO order, on the agent with the lowest <see cref="SwarmPlusCost"/>, with random tie-breaking. Assigned work queues
/// at its agent.
/// </summary>
internal sealed class SwarmPlusPolicy : ISchedulingPolicy
{
    /// <inheritdoc/>
    public bool BindsEarly => true;

    /// <inheritdoc/>
    public long Urgency(ReadyWork work) => Choice.InOrder(work);

    /// <inheritdoc/>
    public int Choose(ReadyWork work, IReadOnlyList<Candidate> candidates) =>
        Choice.Least(candidates, candidate => (SwarmPlusCost.Of(work, candidate), Choice.Lot(work, candidate)));
}
