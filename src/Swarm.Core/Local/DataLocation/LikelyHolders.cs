using Swarm.Core.Local.Membership;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;

namespace Swarm.Core.Local.DataLocation;

/// <summary>
/// Derives the likely holders of content from the log: the agents that the reference names, or the producer and the
/// agents that have since read it. Replicas therefore need no advertisements.
/// </summary>
internal sealed class LikelyHolders(ReplicatedState state, FailureDetector detector)
{
    private const int MaxHolders = 3;
    private const int MaxReaders = 64;

    /// <summary>A few likely holders, nearest first; empty if the log shows none.</summary>
    internal IReadOnlyList<AgentId> Of(DataRequest need, AgentId self, Instant now)
    {
        IEnumerable<AgentId> all = need.At is { } at
            ? state.View.MembersAt(at.Place).Select(member => member.Agent)
            : need.Producer is { } made && state.Ledger.Find(made.Campaign) is { } campaign
                ? HoldersOf(campaign, made.Index) : [];
        return
        [
            .. all.Distinct()
                .Where(agent => agent != self && state.View.Find(agent) is not null && !detector.IsLost(agent, now))
                .OrderBy(detector.RoundTripMicros)
                .ThenBy(agent => agent)
                .Take(MaxHolders),
        ];
    }

    /// <summary>The members that the reference names, or the producer's agent if it is a member.</summary>
    internal IEnumerable<AgentId> SourcesOf(DataRequest need) =>
        need.At is { } at ? state.View.MembersAt(at.Place).Select(member => member.Agent)
        : need.Producer is { } made && state.Ledger.Find(made.Campaign) is { } campaign
            && state.View.Find(campaign.Activities[made.Index].Holder.Agent) is { } holder ? [holder.Agent] : [];

    private static List<AgentId> HoldersOf(CampaignRecord campaign, int producer)
    {
        List<AgentId> holders = [campaign.Activities[producer].Holder.Agent];
        ReadOnlySpan<int> readers = campaign.Graph.Children(producer);
        for (int i = 0; i < Math.Min(readers.Length, MaxReaders); i++)
        {
            ActivityRecord reader = campaign.Activities[readers[i]];
            if (reader.State == ActivityState.Completed)
            {
                holders.Add(reader.Holder.Agent);
            }
        }

        return holders;
    }
}
