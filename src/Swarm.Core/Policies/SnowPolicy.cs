using Swarm.Core.Primitives;

namespace Swarm.Core.Policies;

/// <summary>
/// The sampling scheme of SWARM+ (after Rocket and others, 2018). It starts with a random agent and polls ten at a
/// time, each of which names itself if it is cheaper. The choice is final after six consecutive polls in which seven of
/// ten agree.
/// </summary>
internal sealed class SnowPolicy(Rng rng) : ISchedulingPolicy
{
    private const int SampleSize = 10;
    private const double AgreementFraction = 0.7;
    private const int RequiredWins = 6;
    private const int MaxRounds = 100;

    /// <inheritdoc/>
    public bool BindsEarly => true;

    /// <inheritdoc/>
    public long Urgency(ReadyWork work) => CandidateSelection.FifoUrgency(work);

    /// <inheritdoc/>
    public int Choose(ReadyWork work, IReadOnlyList<Candidate> candidates)
    {
        double[] costs = [.. candidates.Select(candidate => SwarmPlusCost.Of(work, candidate))];
        int best = (int)rng.Below(candidates.Count);
        int wins = 0;
        for (int round = 0; round < MaxRounds && wins < RequiredWins; round++)
        {
            int asked = Math.Min(SampleSize, candidates.Count);
            int agreeing = 0;
            int cheapest = best;
            for (int i = 0; i < asked; i++)
            {
                int peer = (int)rng.Below(candidates.Count);
                bool agrees = costs[peer] >= costs[best];
                agreeing += agrees ? 1 : 0;
                cheapest = costs[peer] < costs[cheapest] ? peer : cheapest;
            }

            wins = agreeing >= AgreementFraction * asked ? wins + 1 : 0;
            best = wins > 0 ? best : cheapest;
        }

        return best;
    }
}
