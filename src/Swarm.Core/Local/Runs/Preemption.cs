using Swarm.Core.Messages;
using Swarm.Core.State.Ledger;

namespace Swarm.Core.Local.Runs;

/// <summary>Interrupts the runs of a draining agent that can continue elsewhere, each once.</summary>
internal sealed class Preemption
{
    private HashSet<(ActivityId, Attempt)> _preempted = [];

    /// <summary>Preempts the started runs that can continue elsewhere.</summary>
    internal void Work(LocalRunQueue runs, CampaignLedger ledger, Outbox outbox)
    {
        HashSet<(ActivityId, Attempt)> held = [];
        foreach ((ActivityId activity, Attempt attempt, ActivityState state, _) in runs.Held)
        {
            CampaignRecord campaign = ledger.Find(activity.Campaign)!;
            if (state != ActivityState.Assigned && campaign.HasControls
                && campaign.Spec(activity.Index).CanContinueElsewhere
                && !campaign.IsReuseCheck(activity.Index) && !runs.IsInCall(activity)
                && held.Add((activity, attempt)) && !_preempted.Contains((activity, attempt)))
            {
                outbox.Add(new Effect.Preempt(activity, attempt));
            }
        }

        _preempted = held;
    }
}
