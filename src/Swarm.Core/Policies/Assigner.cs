namespace Swarm.Core.Policies;

/// <summary>
/// Applies a policy's choices; all policies share it. If the chosen agent has no free capacity, the activity is held
/// back and capacity is reserved, so that later activities account for it. The assigner is stateless: each batch starts
/// afresh.
/// </summary>
internal sealed class Assigner(ISchedulingPolicy policy)
{
    /// <summary>Whether work may be assigned to agents without free capacity.</summary>
    internal bool BindsEarly => policy.BindsEarly;

    /// <summary>
    /// Chooses a candidate and assigns the work; null if the work is held back. The candidates are sorted by name and
    /// may be empty.
    /// </summary>
    internal WorkerCapacity? Assign(ReadyWork work, IReadOnlyList<Candidate> candidates) =>
        Choose(work, candidates) is { } chosen ? AssignTo(work, chosen) : null;

    /// <summary>The best candidate, whether or not it has free capacity; null if there is none.</summary>
    internal Candidate? Choose(ReadyWork work, IReadOnlyList<Candidate> candidates) =>
        candidates.Count > 0 ? candidates[policy.Choose(work, candidates)] : null;

    /// <summary>Assigns work to the chosen candidate; null if capacity is only reserved for it.</summary>
    internal WorkerCapacity? AssignTo(ReadyWork work, Candidate chosen)
    {
        if (chosen.Worker.Submits(work.Spec))
        {
            return chosen.Worker;
        }

        Resources needs = work.Spec.Resources;
        if (policy.BindsEarly || chosen.HasRoom(work))
        {
            chosen.Worker.Take(needs, chosen.MoveMicros + chosen.RunMicros);
            return chosen.Worker;
        }

        // The policy's cost counts the wait of work that can only overtake, so a free agent is preferred.
        if (chosen.CanBackfill(work) || chosen.Worker.CanOvertake(work, chosen.IsRunKnown))
        {
            chosen.Worker.Backfill(needs, chosen.KnownMicros);
            return chosen.Worker;
        }

        chosen.Worker.Reserve(work, chosen.MoveMicros + chosen.RunMicros);
        return null;
    }
}
