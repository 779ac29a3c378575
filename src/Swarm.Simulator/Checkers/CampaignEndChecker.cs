using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;

namespace Swarm.Simulation.Checkers;

/// <summary>Checks that no campaign is still running when all its activities are final.</summary>
internal static class CampaignEndChecker
{
    /// <summary>Checks the state after an entry; returns the violation, or null.</summary>
    internal static string? Check(AgentInput.LogEntryRead entry, List<AgentEvent> events, CoreQueries queries)
    {
        if (queries.Protocol < ProtocolVersion.CampaignEnds)
        {
            return null;
        }

        IEnumerable<CampaignId> campaigns = entry.Event is LogEntry.ProtocolActivated
            ? queries.Campaigns
            : events.OfType<AgentEvent.CampaignChanged>().Select(seen => seen.Change.Campaign).Distinct();
        return campaigns.Select(queries.HeaderOf).FirstOrDefault(IsStuck) is { } stuck
            ? $"campaign {stuck.Id} is {stuck.State} although all its activities are final" : null;
    }

    private static bool IsStuck(CampaignHeader? campaign) => campaign is not null && !campaign.State.IsFinal()
        && !campaign.Program.IsOpen
        && campaign.Completed + campaign.Failed + campaign.Canceled + campaign.Skipped == campaign.Activities;
}
