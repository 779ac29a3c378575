using Swarm.Core.Messages;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// Checks that equal log prefixes give equal states: each entry must have the same effects in every process, and state
/// digests are compared periodically.
/// </summary>
internal sealed class LedgerChecker
{
    private const ulong EveryEntries = 16;
    private const ulong AlwaysCompared = 32;

    private readonly List<List<AgentEvent>> _events = [];
    private readonly Dictionary<ulong, ulong> _digests = [];
    private readonly Dictionary<CampaignId, long> _lastReported = [];

    /// <summary>Whether no process has applied this entry yet.</summary>
    internal bool IsFirst(ulong sequence) => sequence > (ulong)_events.Count;

    /// <summary>Whether no process has reported this campaign change yet.</summary>
    internal bool IsNewChange(CampaignChange change)
    {
        bool isNew = change.Number > _lastReported.GetValueOrDefault(change.Campaign);
        _lastReported[change.Campaign] = Math.Max(change.Number, _lastReported.GetValueOrDefault(change.Campaign));
        return isNew;
    }

    /// <summary>Checks the events that an entry caused in a process.</summary>
    internal string? Check(SimProcess process, ulong sequence, List<AgentEvent> events)
    {
        if (IsFirst(sequence))
        {
            _events.Add(events);
        }
        else if (Difference(_events[(int)sequence - 1], events) is { } difference)
        {
            return $"entry {sequence} is applied differently by {process.Agent.Id}: {difference}";
        }

        // In a large swarm only the first agents compare every time; the rest take turns.
        ulong index = (ulong)process.Agent.Index;
        if (sequence % EveryEntries != 0
            || (index >= AlwaysCompared && (sequence / EveryEntries + index) % AlwaysCompared != 0))
        {
            return null;
        }

        ulong digest = StateDigest.Of(process.Core.Queries);
        return _digests.TryAdd(sequence, digest) || _digests[sequence] == digest
            ? null : $"after entry {sequence} the state of {process.Agent.Id} differs from that of others";
    }

    private static string? Difference(List<AgentEvent> known, List<AgentEvent> events)
    {
        for (int i = 0; i < Math.Max(known.Count, events.Count); i++)
        {
            if (i >= known.Count || i >= events.Count || !IsSame(known[i], events[i]))
            {
                object there = i < known.Count ? known[i] : "nothing";
                object here = i < events.Count ? events[i] : "nothing";
                return $"{there} there, {here} here";
            }
        }

        return null;
    }

    private static bool IsSame(AgentEvent one, AgentEvent other) =>
        one is AgentEvent.ViewChanged { View: { } view } && other is AgentEvent.ViewChanged { View: { } another }
            ? (view.Epoch == another.Epoch && view.BucketBits == another.BucketBits
                && view.Members.SequenceEqual(another.Members))
                // Members that were loaded from a snapshot are other objects.
                || view.DigestIn(default) == another.DigestIn(default)
            : one is AgentEvent.CampaignGrown { Graph: { } grown }
                && other is AgentEvent.CampaignGrown { Graph: { } same }
                ? grown.Activities.Select(spec => spec.Name).SequenceEqual(same.Activities.Select(spec => spec.Name))
            : one is AgentEvent.CampaignAccepted accepted && other is AgentEvent.CampaignAccepted again
                ? accepted.Change == again.Change && accepted.Graph.Activities.SequenceEqual(again.Graph.Activities)
            : one.Equals(other);
}
