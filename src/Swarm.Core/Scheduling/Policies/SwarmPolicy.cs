namespace Swarm.Core.Scheduling.Policies;

/// <summary>
/// Ours. The longest way to the end of its campaign goes first, to whoever would be done with it first, all told:
/// waiting, moving, running, shipping what it leaves, and how badly that agent's runs ended of late. An agent that is
/// busy but better is waited for as long as it is expected to be done before any that is free.
/// </summary>
/// <remarks>
/// Nobody waits in vain for long: a run that takes longer than expected is expected to go on the longer the longer it
/// has run, so the agent that has it soon looks worse than a free one.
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
    public int Choose(ReadyWork work, IReadOnlyList<Candidate> candidates) => Choice.Least(
        candidates,
        candidate => candidate.DoneMicros(work) + candidate.ShipMicros + candidate.DistrustMicros);
}
