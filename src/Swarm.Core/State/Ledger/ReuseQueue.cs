using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.State.Ledger;

/// <summary>
/// The reuse checks that wait to be assigned. The log itself assigns them, without bids: a check takes no cores, and
/// the agent that holds the outputs is known.
/// </summary>
internal sealed class ReuseQueue
{
    /// <summary>The most checks of one campaign that are assigned at a time.</summary>
    internal const int MaxOpen = 256;

    private const int MaxAgents = 3;

    private readonly SortedDictionary<ulong, CampaignRecord> _campaigns = [];

    /// <summary>Whether no check waits.</summary>
    internal bool IsEmpty => _campaigns.Count == 0;

    /// <summary>Queues the check of a ready activity.</summary>
    internal void Add(CampaignRecord campaign, int index, ReuseCheck check)
    {
        check.Tried.AddRange(campaign.Reuse.CheckOf(index)?.Tried ?? []);
        campaign.Reuse.SetCheck(index, check);
        campaign.Reuse.Waiting.Enqueue(index);
        _campaigns[campaign.Accepted] = campaign;
    }

    /// <summary>Queues the waiting checks of a campaign that was loaded from a snapshot.</summary>
    internal void OnLoaded(CampaignRecord campaign)
    {
        if (campaign.Reuse.Waiting.Count > 0)
        {
            _campaigns[campaign.Accepted] = campaign;
        }
    }

    /// <summary>Takes the next activity whose check may be assigned; null if there is none.</summary>
    internal (CampaignRecord Campaign, int Index)? Take()
    {
        while (_campaigns.Values.FirstOrDefault(one => one.Reuse.OpenChecks < MaxOpen) is { } campaign)
        {
            int index = campaign.Reuse.Waiting.Dequeue();
            if (campaign.Reuse.Waiting.Count == 0)
            {
                _campaigns.Remove(campaign.Accepted);
            }

            // It may have been canceled meanwhile, or a producer of its inputs reopened.
            if (campaign.Activities[index] is { State: ActivityState.Created, OpenParents: 0 }
                && campaign.IsReuseCheck(index))
            {
                return (campaign, index);
            }
        }

        return null;
    }

    /// <summary>
    /// The member to assign a check to: the holder of the outputs, or else one that can fetch a copy. Null if none can.
    /// </summary>
    internal static Member? CheckerOf(CampaignRecord campaign, int index, MemberView view, SortedSet<AgentId> silent)
    {
        ReuseCheck check = campaign.Reuse.CheckOf(index)!;
        bool CanCheck(Member member) => !check.Tried.Contains(member.Agent) && !silent.Contains(member.Agent)
            && member.Capabilities.CanRun(member.Agent, campaign.Owner, check.Spec);
        if (view.Find(check.Holder) is { } holder && CanCheck(holder))
        {
            return holder;
        }

        Placement placement = campaign.Graph.Activities[index].Placement;
        return check.Candidate.ChecksHost || check.Tried.Count >= MaxAgents ? null : view.Members.Where(CanCheck)
            .OrderBy(member => !member.Capabilities.MatchesPlacement(member.Agent, placement))
            .ThenBy(member => member.Capabilities.EndsMicros != 0)
            .ThenBy(
                member => Rng.Mix(RendezvousHash.Hash(campaign.Hash, index) ^ RendezvousHash.Hash(member.Agent.Text)))
            .FirstOrDefault();
    }
}
