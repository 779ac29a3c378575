using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Queries;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// An independent model of two rules of protocol 10: a retry reopens exactly the current results that it reports as
/// lost, and exactly the valid, newer requests of operators change the count of copies.
/// </summary>
internal sealed class RemakeChecker
{
    private readonly SortedDictionary<ActivityId, Attempt> _results = [];
    private readonly Dictionary<CampaignId, CampaignGraph> _graphs = [];
    private readonly HashSet<ActivityId> _reused = [];
    private readonly Dictionary<CampaignId, (AgentId, Attempt)?> _hosts = [];
    private int _copies = 1;
    private long _requestMicros;

    /// <summary>The completed activities except hooks and services, each with its attempt.</summary>
    internal IReadOnlyDictionary<ActivityId, Attempt> Results => _results;

    /// <summary>The number of results that a retry reopened.</summary>
    internal int Remade { get; private set; }

    /// <summary>The number of changes of the count that were applied.</summary>
    internal int Changes { get; private set; }

    /// <summary>Checks an entry against the events and state of the first process that applied it.</summary>
    internal string? Check(AgentInput.LogEntryRead entry, List<AgentEvent> events, CoreQueries queries)
    {
        string? wrong = entry.Event is LogEntry.CampaignRetried retried
            ? CheckRetry(
                IsFenced(entry.Author, retried, queries) ? retried with { Lost = [] } : retried, events, queries)
            : null;
        events.ForEach(Follow);
        if (entry.Event is LogEntry.CampaignDeleted or LogEntry.RetentionDue or LogEntry.HostingReleased)
        {
            _results.Keys.Where(id => queries.HeaderOf(id.Campaign) is not { IsDeleted: false }).ToList()
                .ForEach(id => _results.Remove(id));
        }

        if (entry.Event is LogEntry.CopiesChanged changed && IsValid(entry.Author, changed, queries))
        {
            (_copies, _requestMicros, Changes) = (changed.Count, changed.Requester.AtMicros, Changes + 1);
        }

        return wrong
            ?? (queries.Copies == _copies ? null : $"{queries.Copies} copies are kept, the log says {_copies}");
    }

    private bool IsValid(AgentId author, LogEntry.CopiesChanged changed, CoreQueries queries) =>
        queries.Protocol >= 10 && changed.Count is >= 1 and <= 16
        && queries.View.Find(author) is not null && queries.ProofAgainst(author) is null
        && queries.GetEvictionReason(author) is null
        && changed.Requester.User.IsInGroup(CampaignOwner.Operators) && changed.Requester.AtMicros > _requestMicros;

    // It comes in the name of a program's attempt that its author does not hold, or holds only by a lease.
    private bool IsFenced(AgentId author, LogEntry.CampaignRetried retried, CoreQueries queries) =>
        retried.Attempt is { } attempt
        && (_hosts.GetValueOrDefault(retried.Campaign) != (author, attempt) || queries.View.Find(author) is null);

    // Whether a reused intermediate counts depends on whether anybody has looked for it, which no event shows.
    private string? CheckRetry(LogEntry.CampaignRetried retried, List<AgentEvent> events, CoreQueries queries)
    {
        bool isAborted =
            queries.HeaderOf(retried.Campaign)?.Program.State is ProgramState.Failed or ProgramState.Canceled;
        SortedSet<ActivityId> reported = queries.Protocol < 10 || isAborted ? [] :
        [
            .. from lost in retried.Lost
               let id = new ActivityId(retried.Campaign, lost.Producer)
               where _results.TryGetValue(id, out Attempt attempt) && attempt == lost.Attempt && !_reused.Contains(id)
               where _graphs[id.Campaign].Activities[id.Index].Instrument is null or { Hold: HoldChange.None }
               select id,
        ];
        SortedSet<ActivityId> reopened =
        [
            .. from seen in events.OfType<AgentEvent.CampaignChanged>()
               let id = new ActivityId(seen.Change.Campaign, seen.Change.Activity)
               where _results.ContainsKey(id) && !_reused.Contains(id)
               select id,
        ];
        Remade += reopened.Count;
        return reopened.SetEquals(reported) ? null
            : $"a retry reopened the results [{string.Join(", ", reopened)}], not [{string.Join(", ", reported)}]";
    }

    private void Follow(AgentEvent seen)
    {
        switch (seen)
        {
            case AgentEvent.CampaignAccepted accepted:
                _graphs[accepted.Graph.Id] = accepted.Graph;
                break;
            case AgentEvent.CampaignGrown grown:
                _graphs[grown.Graph.Id] = grown.Graph;
                break;
            case AgentEvent.CampaignChanged { Change: { Activity: >= 0 } change }:
                Follow(new ActivityId(change.Campaign, change.Activity), change);
                break;
            default:
                break;
        }
    }

    private void Follow(ActivityId id, CampaignChange change)
    {
        _results.Remove(id);
        _reused.Remove(id);
        ActivitySpec spec = _graphs[id.Campaign].Activities[id.Index];
        if (spec.Steers is not null)
        {
            _hosts[id.Campaign] = change.State.IsOpen() ? (change.Agent!.Value, change.Attempt) : null;
        }

        // A service that has ended starts again for a call that is repeated.
        if (change.State == ActivityState.Completed
            && spec is { Hook: null, StartsOnce: false, Service: not { IsHost: true } })
        {
            _results[id] = change.Attempt;
            if (spec.IsIntermediate && change.Figures is { IsReused: true })
            {
                _reused.Add(id);
            }
        }
    }
}
