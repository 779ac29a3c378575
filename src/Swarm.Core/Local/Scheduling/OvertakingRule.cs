using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Scheduling;

/// <summary>
/// Decides from the log whether a reserved activity may be overtaken at a member: while it has to wait anyway, for
/// attempts that were opened before it had been ready for <see cref="CoreSettings.MaxBackfillMicros"/>. Later attempts
/// do not prolong that, so it cannot starve.
/// </summary>
internal static class OvertakingRule
{
    /// <summary>Who may overtake a ready activity there; null for nobody.</summary>
    internal static Overtaking? For(ReplicatedState state, Member member, ReadyWork reserved)
    {
        ResourceSum besideAll = ResourceSum.Of(member.Capabilities.Total);
        ResourceSum besideUnknown = besideAll;
        foreach ((ActivityId activity, Resources needs) in
            state.Performance.OpenedBy(member.Agent, reserved.ReadyMicros + CoreSettings.MaxBackfillMicros))
        {
            bool isKnown = state.Ledger.Find(activity.Campaign) is { } campaign
                && state.History.IsKnown(campaign.Graph, activity.Index);
            besideAll = besideAll.Minus(needs);
            besideUnknown = isKnown ? besideUnknown : besideUnknown.Minus(needs);
        }

        Resources wanted = reserved.Spec.Resources;
        return besideAll.Covers(wanted) ? null
            : new Overtaking(reserved.Graph.Id, reserved.Spec.Priority, IsStartKnown: besideUnknown.Covers(wanted));
    }
}
