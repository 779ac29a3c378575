namespace Swarm.Core.Scheduling.Policies;

/// <summary>
/// Gives work away as a policy says: the one executor of all policies. Work whose agent has no room yet is kept, with a
/// place reserved for it, so that what comes after it is judged as if it were there. It remembers nothing: the next
/// batch is judged anew, by what is known then.
/// </summary>
internal sealed class Dealer(ISchedulingPolicy policy)
{
    /// <summary>Whether work may be given to agents without room.</summary>
    internal bool BindsEarly => policy.BindsEarly;

    /// <summary>Finds who gets some work; null when it is kept.</summary>
    /// <param name="work">The work.</param>
    /// <param name="candidates">Who could run it, in order of names; may be empty.</param>
    internal Seat? Deal(ReadyWork work, IReadOnlyList<Candidate> candidates) =>
        Choose(work, candidates) is { } chosen ? Give(work, chosen) : null;

    /// <summary>Finds who is best placed for some work, with room or without; null when nobody is there.</summary>
    internal Candidate? Choose(ReadyWork work, IReadOnlyList<Candidate> candidates) =>
        candidates.Count > 0 ? candidates[policy.Choose(work, candidates)] : null;

    /// <summary>Gives work to who was chosen for it; null when it is kept for it.</summary>
    internal Seat? Give(ReadyWork work, Candidate chosen)
    {
        Resources needs = work.Spec.Resources;
        if (policy.BindsEarly || chosen.HasRoom(work))
        {
            chosen.Seat.Take(needs, chosen.MoveMicros + chosen.RunMicros);
            return chosen.Seat;
        }

        if (chosen.CanBackfill(work))
        {
            chosen.Seat.Backfill(needs, chosen.KnownMicros);
            return chosen.Seat;
        }

        chosen.Seat.Reserve(needs, chosen.MoveMicros + chosen.RunMicros);
        return null;
    }
}
