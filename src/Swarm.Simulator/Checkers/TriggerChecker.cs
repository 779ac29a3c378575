using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.State.Triggers;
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
    internal string? Check(AgentInput.LogEntryRead entry, List<AgentEvent> events, CoreQueries queries)
    {
        long micros = queries.BrokerMicros;
        bool isApplied = !events.Any(seen => seen is AgentEvent.EntryIgnored);
        string? wrong = entry.Event switch
        {
            LogEntry.TriggerUpdated or LogEntry.TriggerAdded { Trigger.Terms.Sets: not null }
                or LogEntry.CampaignSubmitted { Firing.HasVersions: true } when queries.Protocol < 17 =>
                isApplied ? $"an entry of protocol 17 took effect under protocol {queries.Protocol}" : null,
            LogEntry.TriggerUpdated updated => Update(updated, isApplied, micros),
            LogEntry.TriggerAdded added when isApplied =>
                _triggers.TryAdd(added.Trigger.Terms.Name, new History(added) { SkippedMicros = micros })
                    ? null : $"trigger {added.Trigger.Terms.Name} was added again",
            LogEntry.TriggerRequested requested when isApplied => Change(requested, micros),
            LogEntry.CampaignSubmitted { Firing: not null } fired =>
                Fire(fired, entry.Author, isApplied, queries)
                ?? (isApplied ? CheckFiles(fired.Firing, queries) ?? CheckSuccessors(fired.Firing, queries) : null),
            _ => null,
        };
        if (isApplied && ((entry.Event as LogEntry.TriggerAdded)?.Trigger
            ?? (entry.Event as LogEntry.TriggerUpdated)?.Trigger) is { Terms: var terms } && wrong is null)
        {
            _triggers[terms.Name].ExemptsWaiting = terms.ExemptsWaiting && queries.Protocol >= 24;
        }

        if (entry.Event is LogEntry.CampaignRetried retried && isApplied && queries.Protocol >= 20)
        {
            _unfinished.Add(retried.Campaign);
        }

        foreach (CampaignChange change in events.OfType<AgentEvent.CampaignChanged>().Select(seen => seen.Change))
        {
            if (change.Activity < 0 && change.State.IsFinal())
            {
                _unfinished.Remove(change.Campaign);
            }
        }

        return wrong;
    }

    // The watcher's journal is named by the first definition, and takes the marks from the state.
    private string? CheckFiles(TriggerFiring firing, CoreQueries queries)
    {
        TriggerRecord found = queries.Triggers.Find(firing.Trigger.Terms.Name)!;
        if (found.Origin.Digest != _triggers[found.Terms.Name].Added.Trigger.Digest
            || firing.Files.Any(file => !found.LastMarks.Contains(file.MarkerMark == 0 ? file.Mark : file.MarkerMark)))
        {
            return $"the watcher of trigger {found.Terms.Name} would forget files";
        }

        ActivitySpec reader = new() { Name = "read", Plugin = "noop", Inputs = [ActivityInput.Of(TriggerInputs.All)] };
        CampaignGraph graph =
            TriggerTemplate.Instantiate(CampaignGraph.Create(firing.Campaign, "t", [reader], []), firing);
        return graph.Activities[0].Inputs.Select(input => input.Ref.Digest)
            .SequenceEqual(firing.Files.Select(file => file.Version)) ? null : $"{graph.Id} may read other versions";
    }

    // A campaign is superseded by the first later one that has another version of one of its files.
    private string? CheckSuccessors(TriggerFiring firing, CoreQueries queries)
    {
        History trigger = _triggers[firing.Trigger.Terms.Name];
        if (queries.Protocol >= 25 && firing.HasVersions)
        {
            trigger.Versioned.Add(firing);
        }

        foreach ((TriggerFiring earlier, _) in trigger.Firings)
        {
            TriggerFiring? next = trigger.Versioned.SkipWhile(one => one.Number != earlier.Number).FirstOrDefault(
                later => later.Files.Any(
                    file => earlier.Files.Any(old => old.Path == file.Path && old.Version != file.Version)));
            if (queries.Triggers.SuccessorOf(earlier.Campaign) != next?.Campaign)
            {
                return $"campaign {earlier.Campaign} is not superseded by {next?.Campaign.Text ?? "none"}";
            }
        }

        return null;
    }

    private string? Update(LogEntry.TriggerUpdated updated, bool isApplied, long micros)
    {
        TriggerTerms terms = updated.Trigger.Terms;
        History trigger = _triggers[terms.Name];
        bool isValid = trigger.LastAction != TriggerAction.Remove && micros < terms.ExpiresMicros
            && updated.Owner.Name == trigger.Added.Owner.Name && updated.Requester.User.Name == updated.Owner.Name
            && updated.Requester.AtMicros > trigger.UpdatedMicros && terms.Pattern == trigger.Current.Terms.Pattern;
        if (isApplied)
        {
            (trigger.Current, trigger.UpdatedMicros) = (updated.Trigger, updated.Requester.AtMicros);
        }

        return isApplied == isValid ? null
            : $"an update of trigger {terms.Name} was wrongly {(isApplied ? "applied" : "ignored")}";
    }

    private string? Change(LogEntry.TriggerRequested requested, long micros)
    {
        History trigger = _triggers[requested.Name];
        trigger.SkippedMicros = trigger.LastAction == TriggerAction.Pause ? micros : trigger.SkippedMicros;
        (TriggerAction before, trigger.LastAction) = (trigger.LastAction, requested.Action);
        return before == TriggerAction.Remove ? $"the removed trigger {requested.Name} obeys a request" : null;
    }

    private string? Fire(LogEntry.CampaignSubmitted fired, AgentId author, bool isApplied, CoreQueries queries)
    {
        long micros = queries.BrokerMicros;
        History trigger = _triggers[fired.Firing!.Trigger.Terms.Name];
        int counted = trigger.Firings.Count(one => Counts(trigger, one.Firing.Campaign, queries));
        string? broken = BrokenRule(trigger, fired, author, queries.View, micros)
            ?? (counted >= trigger.Current.Terms.Concurrency ? "too many are unfinished" : null);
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

    // A campaign has work for any agent, and perhaps a copy for one that never comes.
    private bool Counts(History trigger, CampaignId id, CoreQueries queries) => _unfinished.Contains(id)
        && !(trigger.ExemptsWaiting && queries.Find(id)!.Activity(0) is var work
            && (work.State.IsFinal() || work.Facts.Wait?.Kind == WaitKind.Lease));

    private static string? BrokenRule(
        History trigger, LogEntry.CampaignSubmitted fired, AgentId author, MemberView view, long micros)
    {
        (TriggerFiring firing, TriggerTerms terms) = (fired.Firing!, trigger.Current.Terms);
        TriggerFiring[] earlier = [.. trigger.Firings.Select(one => one.Firing)];
        return earlier.SelectMany(one => one.Files)
                .IntersectBy(firing.Files.Select(file => file.ChangedNanos), file => file.ChangedNanos).Any()
                ? "one of its files has fired"
            : fired.Body != trigger.Current.Digest ? "its template was replaced"
            : terms.Sets is not null && firing.Files[0].Version is null ? "its data set has no version"
            : firing.Number != earlier.Length + 1 ? "its number is taken"
            : trigger.LastAction != TriggerAction.Resume ? "its trigger is paused or removed"
            : micros >= terms.ExpiresMicros ? "its trigger has expired"
            : fired.Owner.Proof != trigger.Added.Owner.Proof ? "it lacks the owner's signature"
            : view.Find(author) is null || (terms.Folder is { } at && at.Place.Agent != author.Text)
                ? $"{author} may not fire it"
            : terms.Folder is null && (firing.DueMicros > micros || firing.DueMicros <= trigger.SkippedMicros
                || earlier.Any(one => one.DueMicros >= firing.DueMicros)) ? "its time is not due"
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

        internal List<TriggerFiring> Versioned { get; } = [];

        internal TriggerAction LastAction { get; set; } = TriggerAction.Resume;

        internal TriggerDefinition Current { get; set; } = Added.Trigger;

        internal bool ExemptsWaiting { get; set; }

        internal long UpdatedMicros { get; set; }

        internal long SkippedMicros { get; set; }
    }
}
