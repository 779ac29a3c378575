using Swarm.Core.Membership;

namespace Swarm.Core.Ledger;

/// <summary>
/// Which agents were lost while they held which activity: an activity that kills whoever runs it is given up before it
/// has killed all. Who says goodbye is not lost, and a process that was only not heard of takes its loss back.
/// </summary>
/// <remarks>
/// What lies beside such an activity is lost with it, and is not to pay for that. So one loss before the last that is
/// allowed makes a suspect, and an agent holds one suspect at a time: from then on the two are apart, and only the
/// guilty one is lost again.
/// </remarks>
/// <param name="limits">The limits of the founding entry.</param>
/// <param name="ledger">Where the campaigns are.</param>
internal sealed class PoisonTaskTracker(Func<ReplayLimits> limits, CampaignLedger ledger)
{
    private readonly Dictionary<ActivityId, HashSet<MemberKey>> _lost = [];
    private readonly SortedSet<ActivityId> _suspects = [];

    /// <summary>The agents that were lost with an activity, in order of their names.</summary>
    internal IReadOnlyList<AgentId> LostWith(ActivityId activity) =>
        _lost.TryGetValue(activity, out HashSet<MemberKey>? processes)
            ? [.. processes.Select(process => process.Agent).Distinct().Order()] : [];

    /// <summary>Takes note that the holder of an activity, which was closed, was lost.</summary>
    /// <returns>Why it is given up; null while it is not.</returns>
    internal string? Add(CampaignRecord campaign, int index, MemberKey holder)
    {
        ActivityId activity = new(campaign.Graph.Id, index);
        if (!_lost.TryGetValue(activity, out HashSet<MemberKey>? processes))
        {
            _lost[activity] = processes = [];
        }

        // From the second time on others are asked first, so that an agent which is started anew each time does not
        // get it for ever.
        processes.Add(holder);
        if (processes.Count > 1)
        {
            campaign.Shun(index, holder.Agent);
        }

        Suspect(campaign, index);
        IReadOnlyList<AgentId> agents = LostWith(activity);
        return agents.Count < limits().MaxLostAgents ? null
            : $"{agents.Count} agents were lost while they held it: {string.Join(", ", agents)}; "
            + "see what it does to its host before 'swarm campaign retry'";
    }

    /// <summary>A process that was left out tells that it lived on: whatever it held did not kill it.</summary>
    internal void Absolve(MemberKey process)
    {
        foreach ((ActivityId activity, HashSet<MemberKey> processes) in _lost)
        {
            if (processes.Remove(process))
            {
                CampaignRecord campaign = ledger.Find(activity.Campaign)!;
                // What is ready is kept in an order that depends on it.
                bool isReady = campaign.Activities[activity.Index].State == ActivityState.Queued;
                if (isReady)
                {
                    ledger.Ready.Remove(campaign.Ready(activity.Index));
                }

                Suspect(campaign, activity.Index);
                if (isReady)
                {
                    ledger.Ready.Add(campaign, activity.Index);
                }
            }
        }
    }

    /// <summary>Forgets what was lost with an activity that is closed: it ended well, or somebody wants it retried.
    /// </summary>
    internal void Forget(CampaignRecord campaign, int index)
    {
        ActivityId activity = new(campaign.Graph.Id, index);
        if (_lost.Remove(activity))
        {
            Suspect(campaign, index);
        }
    }

    /// <summary>
    /// Why a member is not given an activity; null when it may be: the last member is given no suspect, and whoever
    /// holds one no other.
    /// </summary>
    internal string? WhyNot(ActivityId activity, AgentId agent, MemberView view)
    {
        if (!_suspects.Contains(activity))
        {
            return null;
        }

        string lost = string.Join(", ", LostWith(activity));
        return view.Members.Count == 1 ? $"{lost} were lost while they held it, and {agent} is the last one here"
            : _suspects.Any(other => other != activity && IsHeld(other, agent))
                ? $"{lost} were lost while they held it, and {agent} holds something else with which agents were lost"
            : null;
    }

    private void Suspect(CampaignRecord campaign, int index)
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
