using Swarm.Core.Primitives;

namespace Swarm.Core.Policies;

/// <summary>Assigns each activity to a random eligible agent.</summary>
internal sealed class RandomPolicy(Rng rng) : ISchedulingPolicy
{
    /// <inheritdoc/>
    public bool BindsEarly => true;

    /// <inheritdoc/>
    public long Urgency(ReadyWork work) => CandidateSelection.FifoUrgency(work);

    /// <inheritdoc/>
    public int Choose(ReadyWork work, IReadOnlyList<Candidate> candidates) => (int)rng.Below(candidates.Count);
}
