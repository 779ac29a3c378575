using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Queries;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// An independent model of the swarm's policy: exactly the valid, newer requests of operators change it, and exactly
/// the adviser's advice for the policy in force counts.
/// </summary>
internal sealed class PolicyChecker
{
    private (ulong Sequence, LogEntry.PolicyChanged Entry)? _current;

    /// <summary>The number of changes that were applied.</summary>
    internal int Changes { get; private set; }

    /// <summary>The number of calls to the model that were applied.</summary>
    internal int Calls { get; private set; }

    /// <summary>Checks an entry against the events and state of the first process that applied it.</summary>
    internal string? Check(AgentInput.LogEntryRead entry, List<AgentEvent> events, CoreQueries queries)
    {
        if (entry.Event is not (LogEntry.PolicyChanged or LogEntry.QueueAdvised))
        {
            return _current is { } set && queries.Policy.Settings != set.Entry.Settings
                ? $"the policy is {queries.Policy.Settings.Name}, the log says {set.Entry.Settings.Name}" : null;
        }

        bool isApplied = !events.Any(seen => seen is AgentEvent.EntryIgnored);
        string? broken = BrokenRule(entry, queries);
        Calls += isApplied && entry.Event is LogEntry.QueueAdvised ? 1 : 0;
        if (isApplied && entry.Event is LogEntry.PolicyChanged changed)
        {
            (_current, Changes) = ((entry.Sequence, changed), Changes + 1);
        }

        return isApplied == (broken is null) ? null
            : isApplied ? $"entry {entry.Sequence} about the policy was applied although {broken}"
            : $"the valid entry {entry.Sequence} about the policy was ignored";
    }

    private string? BrokenRule(AgentInput.LogEntryRead entry, CoreQueries queries) => entry.Event switch
    {
        _ when queries.Protocol < 8 => "protocol 8 is not active",
        _ when queries.View.Find(entry.Author) is null || queries.ProofAgainst(entry.Author) is not null
            || queries.GetEvictionReason(entry.Author) is not null => "its author is not a trusted member",
        LogEntry.PolicyChanged { Requester: var by } when !by.User.IsInGroup(CampaignOwner.Operators) =>
            "no operator signed it",
        LogEntry.PolicyChanged { Requester: var by } when by.AtMicros > 0
            && by.AtMicros <= _current?.Entry.Requester.AtMicros => "it is a replay",
        LogEntry.PolicyChanged { Settings: var settings } when settings.Name == "x" || settings.Weights == default =>
            "its settings are invalid",
        LogEntry.QueueAdvised call when _current?.Entry.Settings.Name != "llm" || _current?.Sequence != call.Revision =>
            "it is for other settings",
        LogEntry.QueueAdvised when _current?.Entry.Settings.Adviser != entry.Author => "its author is not the adviser",
        _ => null,
    };
}
