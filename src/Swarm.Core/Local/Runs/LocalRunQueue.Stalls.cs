using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State.Ledger;

namespace Swarm.Core.Local.Runs;

// An agent is stalled when its runs take much longer than the prefetching assumed (docs/design/scheduling.md).
internal sealed partial class LocalRunQueue
{
    private Instant _startedAt;
    private bool _isStalled;

    /// <summary>
    /// Notes whether this agent is stalled, and if so gives back the queued runs that another member could run.
    /// </summary>
    internal void GiveBackIfStalled(AgentId self, Instant now)
    {
        // A policy that binds early queues work on purpose.
        _isStalled = _used.MilliCores > 0 && now.Since(_startedAt) > CoreSettings.LongMicros
            && state.Views.Protocol >= ProtocolVersion.GivenBackRuns && !state.Policy.BindsEarly;
        if (!_isStalled || _queue.Count == 0)
        {
            return;
        }

        foreach (Run run in _queue.Where(run => ShouldGiveBack(run, self, now)).ToArray())
        {
            End(run, new ActivityOutcome.Released(ErrorCode.Draining, "other work holds its cores")
            {
                Facts = StatusFacts.Of(StatusCause.GivenBack),
            });

            // Prefetching resumes gradually, also if the delay is one that run times omit, such as slow staging.
            _meanMicros = Math.Max(_meanMicros, CoreSettings.LongMicros);
        }
    }

    private bool ShouldGiveBack(Run run, AgentId self, Instant now)
    {
        ActivityId activity = run.Order.Activity;
        CampaignRecord campaign = state.Ledger.Find(activity.Campaign)!;
        return now.Since(run.Since) > CoreSettings.LongMicros
            && run.Order.Spec.Service is not { IsCall: true } && state.Ledger.MayGiveBack(campaign, activity.Index)
            && workers.SuitsAgent(activity, run.Order.Spec)
            && EligibleMembers.Others(campaign, activity.Index, state.View, state.Ledger.Silent)
                .Any(other => other.Agent != self);
    }
}
