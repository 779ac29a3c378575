namespace Swarm.Core.Scheduling.Policies;

/// <summary>Selection helpers shared by the policies.</summary>
internal static class Choice
{
    /// <summary>First come, first served.</summary>
    internal static long InOrder(ReadyWork work) => -(long)work.ReadySequence;

    /// <summary>
    /// The index of the candidate with the lowest cost, with ties broken by name; -1 if the filter rejects all.
    /// </summary>
    internal static int Least<T>(
        IReadOnlyList<Candidate> candidates, Func<Candidate, T> cost, Func<Candidate, bool>? isIn = null)
        where T : IComparable<T>
    {
        int least = -1;
        T? leastCost = default;
        for (int i = 0; i < candidates.Count; i++)
        {
            if (isIn is not null && !isIn(candidates[i]))
            {
                continue;
            }

            T at = cost(candidates[i]);
            int order = least < 0 ? -1 : at.CompareTo(leastCost);
            if (order < 0 || (order == 0 && candidates[i].Seat.Agent.CompareTo(candidates[least].Seat.Agent) < 0))
            {
                least = i;
                leastCost = at;
            }
        }

        return least;
    }

    /// <summary>The candidate whose cores are free first.</summary>
    internal static int FirstFree(ReadyWork work, IReadOnlyList<Candidate> candidates) =>
        Least(candidates, candidate => candidate.Seat.WaitMicros(work.Spec.Resources.MilliCores));

    /// <summary>A pseudo-random number for an activity and an agent, identical on every member.</summary>
    internal static ulong Lot(ReadyWork work, Candidate candidate) =>
        Rng.Mix(Spread.Hash(work.Id) ^ Spread.Hash(candidate.Seat.Agent.Text));
}
