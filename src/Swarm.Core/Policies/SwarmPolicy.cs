namespace Swarm.Core.Policies;

/// <summary>
/// Swarm's default policy. The activity with the longest path to the end of its campaign goes first, to the agent with
/// the lowest total of waiting, staging, running, shipping outputs and failure backoff. It waits for a busy agent as
/// long as that agent is expected to finish before any free one.
/// </summary>
/// <remarks>
/// The wait is bounded in practice: an overdue run's expected remaining time grows with its elapsed time, so its agent
/// soon ranks below a free one.
/// </remarks>
internal sealed class SwarmPolicy : ISchedulingPolicy
{
    /// <inheritdoc/>
    public bool BindsEarly => false;

    /// <inheritdoc/>
    public bool SharesFairly => true;

    /// <inheritdoc/>
    public long Urgency(ReadyWork work) => work.Graph.Rank(work.Index);

    /// <inheritdoc/>
    public int Choose(ReadyWork work, IReadOnlyList<Candidate> candidates) => CandidateSelection.ArgMin(
        candidates,
        candidate => candidate.DoneMicros(work) + candidate.ShipMicros + candidate.BackoffMicros);
}
