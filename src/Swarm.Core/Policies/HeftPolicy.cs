namespace Swarm.Core.Policies;

/// <summary>
/// Plans a whole campaign when its first activity is ready, then follows the plan: each activity waits for its planned
/// agent, in planned order. If that agent is unavailable or the campaign is too large to plan, it falls back on minimum
/// completion time.
/// </summary>
internal sealed class HeftPolicy(PlanningInputs facts) : ISchedulingPolicy
{
    private const int MaxPlanned = 5_000;
    private const int MaxPlans = 100;

    private readonly Dictionary<CampaignId, HeftPlan> _plans = [];

    /// <inheritdoc/>
    public bool BindsEarly => false;

    /// <inheritdoc/>
    public long Urgency(ReadyWork work) => PlanOf(work) is { } plan
        ? -plan.BeginMicros(work.Index) : work.Graph.Rank(work.Index);

    /// <inheritdoc/>
    public int Choose(ReadyWork work, IReadOnlyList<Candidate> candidates)
    {
        AgentId? planned = PlanOf(work)?.AgentOf(work.Index);
        int found = CandidateSelection.ArgMin(candidates, _ => 0, candidate => candidate.Worker.Agent == planned);
        return found >= 0 ? found : CandidateSelection.ArgMin(candidates, candidate => candidate.DoneMicros(work));
    }

    private HeftPlan? PlanOf(ReadyWork work)
    {
        if (work.Graph.Activities.Count > MaxPlanned)
        {
            return null;
        }

        if (!_plans.TryGetValue(work.Graph.Id, out HeftPlan? plan) || !plan.Covers(work.Index))
        {
            if (_plans.Count >= MaxPlans)
            {
                _plans.Clear();
            }

            _plans[work.Graph.Id] = plan = HeftPlan.Of(work.Graph, facts);
        }

        return plan;
    }
}
