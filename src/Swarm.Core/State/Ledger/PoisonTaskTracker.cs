using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.State.Ledger;

/// <summary>
/// Tracks which agents were lost while holding which activity, so that an activity that crashes its host is quarantined
/// before it crashes all of them. A voluntary leave does not count, and a loss is withdrawn if the process turns out to
/// be alive.
/// </summary>
/// <remarks>
/// Other activities on the same agent are lost too and must not be blamed. An activity therefore becomes a suspect one
/// loss before the limit, and an agent holds one suspect at a time. That separates the suspects, so only the real cause
/// is lost again.
/// </remarks>
/// <param name="limits">The limits of the founding entry.</param>
/// <param name="ledger">The campaigns.</param>
internal sealed partial class PoisonTaskTracker(Func<ReplayLimits> limits, CampaignLedger ledger)
{
    private readonly Dictionary<ActivityId, HashSet<MemberKey>> _lost = [];
    private readonly SortedSet<ActivityId> _suspects = [];

    /// <summary>The agents that were lost with an activity, in order of their names.</summary>
    internal IReadOnlyList<AgentId> LostWith(ActivityId activity) =>
        _lost.TryGetValue(activity, out HashSet<MemberKey>? processes)
            ? [.. processes.Select(process => process.Agent).Distinct().Order()] : [];

    /// <summary>Records that the holder of a closed attempt was lost.</summary>
    /// <returns>The reason to quarantine the activity; null while it is below the limit.</returns>
    internal string? Add(CampaignRecord campaign, int index, MemberKey holder)
    {
        ActivityId activity = new(campaign.Graph.Id, index);
        if (!_lost.TryGetValue(activity, out HashSet<MemberKey>? processes))
        {
            _lost[activity] = processes = [];
        }

        // From the second loss on, other agents are preferred, so that an agent that keeps restarting does not keep
        // receiving it.
        processes.Add(holder);
        if (processes.Count > 1)
        {
            campaign.MarkFailedAt(index, holder.Agent);
        }

        UpdateSuspicion(campaign, index);
        IReadOnlyList<AgentId> agents = LostWith(activity);
        return agents.Count < limits().MaxLostAgents ? null
            : $"{agents.Count} agents were lost while they held it: {string.Join(", ", agents)}; "
            + "check whether it crashes its host before 'swarm campaign retry'";
    }

    /// <summary>Withdraws the losses of a removed process that turned out to be alive.</summary>
    internal void OnProcessSurvived(MemberKey process)
    {
        foreach ((ActivityId activity, HashSet<MemberKey> processes) in _lost)
        {
            if (processes.Remove(process))
            {
                CampaignRecord campaign = ledger.Find(activity.Campaign)!;
                // The order of the ready set depends on the suspect flag.
                bool isReady = campaign.Activities[activity.Index].State == ActivityState.Queued;
                if (isReady)
                {
                    ledger.Ready.Remove(campaign.Ready(activity.Index));
                }

                UpdateSuspicion(campaign, activity.Index);
                if (isReady)
                {
                    ledger.Ready.Add(campaign, activity.Index);
                }
            }
        }
    }

    /// <summary>Withdraws one loss of an activity that is not ready.</summary>
    internal void Withdraw(CampaignRecord campaign, int index, MemberKey holder)
    {
        if (_lost.GetValueOrDefault(new ActivityId(campaign.Graph.Id, index))?.Remove(holder) == true)
        {
            UpdateSuspicion(campaign, index);
        }
    }

    /// <summary>Clears the losses of an activity that succeeded or is being retried.</summary>
    internal void Forget(CampaignRecord campaign, int index)
    {
        ActivityId activity = new(campaign.Graph.Id, index);
        if (_lost.Remove(activity))
        {
            UpdateSuspicion(campaign, index);
        }
    }

    /// <summary>
    /// Why an activity may not be assigned to a member; null if it may. The last member gets no suspect, and no member
    /// holds two.
    /// </summary>
    internal string? GetRefusalReason(ActivityId activity, AgentId agent, MemberView view)
    {
        if (!_suspects.Contains(activity))
        {
            return null;
        }

        string lost = string.Join(", ", LostWith(activity));
        return view.Members.Count == 1 ? $"{lost} were lost while they held it, and {agent} is the last member"
            : _suspects.Any(other => other != activity && IsHeld(other, agent))
                ? $"{lost} were lost while they held it, and {agent} already holds another such activity"
            : null;
    }

    /// <summary>Clears the losses of a campaign that leaves memory.</summary>
    internal void Forget(CampaignRecord campaign)
    {
        foreach (ActivityId activity in _lost.Keys.Where(one => one.Campaign == campaign.Graph.Id).ToArray())
        {
            Forget(campaign, activity.Index);
        }
    }

    private void UpdateSuspicion(CampaignRecord campaign, int index)
    {
        ActivityId activity = new(campaign.Graph.Id, index);
        bool isSuspect = LostWith(activity).Count >= Math.Max(1, limits().MaxLostAgents - 1);
        campaign.Activities[index].IsSuspect = isSuspect;
        if (isSuspect)
        {
            _suspects.Add(activity);
        }
        else
        {
            _suspects.Remove(activity);
        }
    }

    private bool IsHeld(ActivityId activity, AgentId agent)
    {
        ActivityRecord record = ledger.Find(activity.Campaign)!.Activities[activity.Index];
        return record.State.IsOpen() && record.Holder.Agent == agent;
    }
}
