using Swarm.Core.Primitives;

namespace Swarm.Core.Policies;

/// <summary>
/// Probes two random agents and picks the shorter queue (Ousterhout and others, SOSP 2013; d = 2, without late
/// binding).
/// </summary>
internal sealed class SparrowPolicy(Rng rng) : ISchedulingPolicy
{
    /// <inheritdoc/>
    public bool BindsEarly => true;

    /// <inheritdoc/>
    public long Urgency(ReadyWork work) => CandidateSelection.FifoUrgency(work);

    /// <inheritdoc/>
    public int Choose(ReadyWork work, IReadOnlyList<Candidate> candidates)
    {
        int one = (int)rng.Below(candidates.Count);
        if (candidates.Count == 1)
        {
            return one;
        }

        int other = (one + 1 + (int)rng.Below(candidates.Count - 1)) % candidates.Count;
        return candidates[other].Worker.LoadPermille < candidates[one].Worker.LoadPermille ? other : one;
    }
}
