namespace Swarm.Core.Policies;

/// <summary>Assigns each activity to the next eligible agent in turn, regardless of load.</summary>
internal sealed class RoundRobinPolicy : ISchedulingPolicy
{
    private AgentId _last;

    /// <inheritdoc/>
    public bool BindsEarly => true;

    /// <inheritdoc/>
    public long Urgency(ReadyWork work) => CandidateSelection.FifoUrgency(work);

    /// <inheritdoc/>
    public int Choose(ReadyWork work, IReadOnlyList<Candidate> candidates)
    {
        int next = 0;
        while (next < candidates.Count && candidates[next].Worker.Agent.CompareTo(_last) <= 0)
        {
            next++;
        }

        next %= candidates.Count;
        _last = candidates[next].Worker.Agent;
        return next;
    }

    /// <summary>Continues the turn after an agent that any proposer may have chosen.</summary>
    internal void ResumeAfter(AgentId agent) => _last = agent;
}
