namespace Swarm.Core.Policies;

/// <summary>
/// <see cref="SwarmPolicy"/> with a contextual bandit: of the free agents it takes the one with the lowest expected
/// time per success. Its table also keeps work from agents at which it mostly fails, however idle they are.
/// </summary>
internal sealed class BanditPolicy(OutcomeTable outcomes) : ISchedulingPolicy
{
    private readonly SwarmPolicy _default = new();

    internal OutcomeTable Outcomes => outcomes;

    /// <inheritdoc/>
    public bool BindsEarly => false;

    /// <inheritdoc/>
    public bool SharesFairly => _default.SharesFairly;

    /// <inheritdoc/>
    public long Urgency(ReadyWork work) => _default.Urgency(work);

    /// <summary>
    /// It waits for a busy agent only where the default policy would, because free bidders expect no longer wait.
    /// </summary>
    public int Choose(ReadyWork work, IReadOnlyList<Candidate> candidates)
    {
        int fastest = _default.Choose(work, candidates);
        return !candidates[fastest].HasRoom(work) ? fastest : CandidateSelection.ArgMin(
            candidates,
            candidate => (candidate.DoneMicros(work) + candidate.ShipMicros + candidate.BackoffMicros + 1.0)
                / Math.Max(1, 1000 - candidate.FailurePermille),
            candidate => candidate.HasRoom(work));
    }
}
