using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// Records in virtual time the latency from ready to assigned, and when members are removed or banned.
/// </summary>
internal sealed class TimingRecorder
{
    private readonly Dictionary<ActivityId, long> _readyAt = [];

    /// <summary>From ready to assigned, in microseconds, once for each assignment.</summary>
    internal List<long> SelectionMicros { get; } = [];

    /// <summary>The removed members, and when.</summary>
    internal List<(AgentId Agent, long AtMicros)> Cuts { get; } = [];

    /// <summary>The banned members, and when.</summary>
    internal List<(AgentId Agent, long AtMicros)> Banned { get; } = [];

    /// <summary>Records the events of the first process that applied an entry.</summary>
    internal void OnApplied(long storedAt, List<AgentEvent> events, IReadOnlyList<(MemberKey Member, int Members)> cuts)
    {
        Cuts.AddRange(cuts.Select(cut => (cut.Member.Agent, storedAt)));
        foreach (AgentEvent seen in events)
        {
            if (seen is AgentEvent.MemberBanned banned)
            {
                Banned.Add((banned.Proof.First.Voter.Agent, storedAt));
            }

            if (seen is AgentEvent.CampaignChanged { Change: { Activity: >= 0 } change })
            {
                ActivityId activity = new(change.Campaign, change.Activity);
                if (change.State == ActivityState.Queued)
                {
                    _readyAt[activity] = storedAt;
                }
                else if (change.State == ActivityState.Assigned && _readyAt.Remove(activity, out long readyAt))
                {
                    SelectionMicros.Add(storedAt - readyAt);
                }
            }
        }
    }
}
