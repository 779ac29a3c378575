using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// How long things take, in virtual time: from an activity that is ready in the log to its assignment in the log, and
/// when members are cut out or barred.
/// </summary>
internal sealed class Times
{
    private readonly Dictionary<ActivityId, long> _readyAt = [];

    /// <summary>From ready to assigned, in microseconds, once for each assignment.</summary>
    internal List<long> SelectionMicros { get; } = [];

    /// <summary>Who was cut out, and when.</summary>
    internal List<(AgentId Agent, long AtMicros)> Cuts { get; } = [];

    /// <summary>Who was shown to lie, and when.</summary>
    internal List<(AgentId Agent, long AtMicros)> Barred { get; } = [];

    /// <summary>Takes note of what an entry changed where it was folded first.</summary>
    internal void OnNews(long storedAt, List<AgentEvent> news, IReadOnlyList<(MemberKey Member, int Members)> cuts)
    {
        Cuts.AddRange(cuts.Select(cut => (cut.Member.Agent, storedAt)));
        foreach (AgentEvent seen in news)
        {
            if (seen is AgentEvent.MemberBanned barred)
            {
                Barred.Add((barred.Proof.First.Voter.Agent, storedAt));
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
