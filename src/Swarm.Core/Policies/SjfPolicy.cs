namespace Swarm.Core.Policies;

/// <summary>Shortest job first, on the agent that is free first. It ignores speed and data locality.</summary>
internal sealed class SjfPolicy : ISchedulingPolicy
{
    /// <inheritdoc/>
    public bool BindsEarly => false;

    /// <inheritdoc/>
    public long Urgency(ReadyWork work) => -work.ExpectedMicros;

    /// <inheritdoc/>
    public int Choose(ReadyWork work, IReadOnlyList<Candidate> candidates) =>
        CandidateSelection.FirstFree(work, candidates);
}
