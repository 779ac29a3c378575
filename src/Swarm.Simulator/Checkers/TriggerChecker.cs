using Swarm.Core.Messages;
using Swarm.Core.Views;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// An independent model of triggers, which keeps their whole history: each file and each scheduled time starts at most
/// one campaign, within the signed terms, and a firing that breaks no rule is accepted.
/// </summary>
internal sealed class TriggerChecker
{
    private readonly Dictionary<string, History> _triggers = [];
    private readonly HashSet<CampaignId> _unfinished = [];

    /// <summary>The number of campaigns that triggers started.</summary>
    internal int Fired { get; private set; }

    /// <summary>Checks an entry against the events of the first process that applied it.</summary>
    internal string? Check(AgentInput.LogEntryRead entry, List<AgentEvent> events, MemberView view, long micros)
    {
        bool isApplied = !events.Any(seen => seen is AgentEvent.EntryIgnored);
        string? wrong = entry.Event switch
        {
            LogEntry.TriggerAdded added when isApplied =>
                _triggers.TryAdd(added.Trigger.Terms.Name, new History(added) { SkippedMicros = micros })
                    ? null : $"trigger {added.Trigger.Terms.Name} was added again",
            LogEntry.TriggerRequested requested when isApplied => Change(requested, micros),
            LogEntry.CampaignSubmitted { Firing: not null } fired => Fire(fired, entry.Author, isApplied, view, micros),
            _ => null,
        };
        foreach (CampaignChange change in events.OfType<AgentEvent.CampaignChanged>().Select(seen => seen.Change))
        {
            if (change.Activity < 0 && change.State.IsFinal())
            {
                _unfinished.Remove(change.Campaign);
            }
        }

        return wrong;
    }

    private string? Change(LogEntry.TriggerRequested requested, long micros)
    {
        History trigger = _triggers[requested.Name];
        trigger.SkippedMicros = trigger.LastAction == TriggerAction.Pause ? micros : trigger.SkippedMicros;
        (TriggerAction before, trigger.LastAction) = (trigger.LastAction, requested.Action);
        return before == TriggerAction.Remove ? $"the removed trigger {requested.Name} obeys a request" : null;
    }

    private string? Fire(LogEntry.CampaignSubmitted fired, AgentId author, bool isApplied, MemberView view, long micros)
    {
        History trigger = _triggers[fired.Firing!.Trigger.Terms.Name];
        string? broken = BrokenRule(trigger, fired, author, view, micros);
        if (isApplied)
        {
            trigger.Firings.Add((fired.Firing, micros));
            _unfinished.Add(fired.Graph.Id);
            Fired++;
        }

        return isApplied == (broken is null) ? null
            : isApplied ? $"campaign {fired.Graph.Id} was started although {broken}"
            : $"the valid firing {fired.Graph.Id} was ignored";
    }

    private string? BrokenRule(
        History trigger, LogEntry.CampaignSubmitted fired, AgentId author, MemberView view, long micros)
    {
        (TriggerFiring firing, TriggerTerms terms) = (fired.Firing!, trigger.Added.Trigger.Terms);
        TriggerFiring[] earlier = [.. trigger.Firings.Select(one => one.Firing)];
        return earlier.SelectMany(one => one.Files).Intersect(firing.Files).Any() ? "one of its files has fired"
            : firing.Number != earlier.Length + 1 ? "its number is taken"
            : trigger.LastAction != TriggerAction.Resume ? "its trigger is paused or removed"
            : micros >= terms.ExpiresMicros ? "its trigger has expired"
            : fired.Owner.Proof != trigger.Added.Owner.Proof ? "it lacks the owner's signature"
            : view.Find(author) is null || (terms.Folder is { } at && at.Place.Agent != author.Text)
                ? $"{author} may not fire it"
            : terms.Folder is null && (firing.DueMicros > micros || firing.DueMicros <= trigger.SkippedMicros
                || earlier.Any(one => one.DueMicros >= firing.DueMicros)) ? "its time is not due"
            : earlier.Count(one => _unfinished.Contains(one.Campaign)) >= terms.Concurrency ? "too many are unfinished"
            : InPeriod(trigger, terms.RateMicros, micros) >= terms.RateCount ? "it exceeds the rate"
            : null;
    }

    private static int InPeriod(History trigger, long periodMicros, long micros)
    {
        long[] times = [.. trigger.Firings.Select(one => one.Micros)];
        while (times.Length > 0 && times[0] + periodMicros <= micros)
        {
            long end = times[0] + periodMicros;
            times = [.. times.Where(time => time >= end)];
        }

        return times.Length;
    }

    private sealed record History(LogEntry.TriggerAdded Added)
    {
        internal List<(TriggerFiring Firing, long Micros)> Firings { get; } = [];

        internal TriggerAction LastAction { get; set; } = TriggerAction.Resume;

        internal long SkippedMicros { get; set; }
    }
}
