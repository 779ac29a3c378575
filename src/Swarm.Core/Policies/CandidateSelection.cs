using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.Policies;

/// <summary>Selection helpers shared by the policies.</summary>
internal static class CandidateSelection
{
    /// <summary>First come, first served.</summary>
    internal static long FifoUrgency(ReadyWork work) => -(long)work.ReadySequence;

    /// <summary>
    /// The index of the candidate with the lowest cost, with ties broken by name; -1 if the filter rejects all.
    /// </summary>
    internal static int ArgMin<T>(
        IReadOnlyList<Candidate> candidates, Func<Candidate, T> cost, Func<Candidate, bool>? filter = null)
        where T : IComparable<T>
    {
        int least = -1;
        T? leastCost = default;
        for (int i = 0; i < candidates.Count; i++)
        {
            if (filter is not null && !filter(candidates[i]))
            {
                continue;
            }

            T at = cost(candidates[i]);
            int order = least < 0 ? -1 : at.CompareTo(leastCost);
            if (order < 0 || (order == 0 && candidates[i].Worker.Agent.CompareTo(candidates[least].Worker.Agent) < 0))
            {
                least = i;
                leastCost = at;
            }
        }

        return least;
    }

    /// <summary>The candidate whose cores are free first.</summary>
    internal static int FirstFree(ReadyWork work, IReadOnlyList<Candidate> candidates) =>
        ArgMin(candidates, candidate => candidate.WaitMicros(work));

    /// <summary>A pseudo-random number for an activity and an agent, identical on every member.</summary>
    internal static ulong TieBreaker(ReadyWork work, Candidate candidate) =>
        Rng.Mix(RendezvousHash.Hash(work.Id) ^ RendezvousHash.Hash(candidate.Worker.Agent.Text));
}
