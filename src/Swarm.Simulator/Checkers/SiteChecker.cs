using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// An independent model of the rules for linked sites: who may speak for a site, when its work may be taken back, which
/// activities may leave, and the quota for those that arrive.
/// </summary>
internal sealed class SiteChecker
{
    /// <summary>With a site's name appended, a plugin that only the other sites have.</summary>
    internal const string ForeignPlugin = "not-";

    private readonly Dictionary<string, Link> _links = [];
    private readonly Dictionary<ActivityId, (ActivityState State, Attempt Attempt, AgentId? Holder)> _last = [];
    private readonly Dictionary<CampaignId, (CampaignGraph Graph, string? Origin)> _campaigns = [];
    private long _micros;

    // When the last outage of all links ended.
    private long _reconnectedMicros;

    /// <summary>How many results of other sites were accepted.</summary>
    internal int Results { get; private set; }

    /// <summary>How many were refused because their attempt was closed.</summary>
    internal int Fenced { get; private set; }

    /// <summary>How many attempts were taken back.</summary>
    internal int Reclaimed { get; private set; }

    /// <summary>How many of those had a lease.</summary>
    internal int Expired { get; private set; }

    /// <summary>How many campaigns of other sites' sandboxed users were admitted.</summary>
    internal int Sandboxed { get; private set; }

    /// <summary>Whether another site delegated a campaign.</summary>
    internal bool IsHosted(CampaignId campaign) => _campaigns.GetValueOrDefault(campaign).Origin is not null;

    /// <summary>Whether this checker, and not that of the life cycles, judges a change.</summary>
    internal static bool Judges(LogEntry entry, CampaignChange change) => change.State switch
    {
        ActivityState.Queued => false,
        ActivityState.Assigned => change.Agent is { IsSite: true },
        _ => entry is LogEntry.SiteEntry or LogEntry.SiteRequested
            or LogEntry.CampaignSubmitted { Owner.Site: not null },
    };

    /// <summary>Checks an entry against the events of the first process that applied it.</summary>
    internal string? Check(AgentInput.LogEntryRead entry, List<AgentEvent> events, MemberView view, int protocol)
    {
        _micros = Math.Max(_micros, entry.BrokerMicros);
        if (events.Any(seen => seen is AgentEvent.EntryIgnored))
        {
            return null;
        }

        bool isSandboxed = entry.Event is LogEntry.CampaignSubmitted { Owner: { Site: not null, IsConfined: true } };
        Sandboxed += isSandboxed ? 1 : 0;
        string? wrong = FollowLink(entry, view) ?? (isSandboxed && protocol < 24
            ? $"a sandboxed user of another site is admitted under protocol {protocol}" : null);
        Fenced += entry.Event is LogEntry.SiteEntry ? events.Count(seen => seen is AgentEvent.ResultRefused) : 0;
        foreach (AgentEvent seen in events.TakeWhile(_ => wrong is null))
        {
            wrong = seen switch
            {
                AgentEvent.CampaignAccepted accepted => OnAccepted(accepted.Graph, entry.Event),
                AgentEvent.CampaignChanged { Change.Activity: >= 0 } changed => OnChanged(changed.Change, entry.Event),
                _ => null,
            };
        }

        return wrong is null ? null : $"entry {entry.Sequence}: {wrong}";
    }

    private string? FollowLink(AgentInput.LogEntryRead entry, MemberView view)
    {
        foreach (Link orphan in _links.Values.Where(link => link.Gateway is { } gateway && !view.Has(gateway)))
        {
            (orphan.Gateway, orphan.LostMicros) = (null, _micros);
        }

        if (entry.Event is LogEntry.SiteRequested { Request: { Terms: { } terms } request })
        {
            _links[request.Site] = new Link(terms) { LostMicros = _micros };
        }

        if (entry.Event is not LogEntry.SiteEntry about || about is LogEntry.SiteJoined)
        {
            return null;
        }

        (Link link, MemberKey? author) = (_links[about.Site], view.Find(entry.Author)?.Key);
        switch ((about as LogEntry.SiteReported)?.Event)
        {
            case SiteEvent.Connected:
                _reconnectedMicros = _links.Values.All(one => one.Gateway is null) ? _micros : _reconnectedMicros;
                link.Gateway = author;
                return null;
            case SiteEvent.Reclaimed:
                return link.Gateway is null && _micros - link.LostMicros >= link.Terms.ReclaimMicros
                    ? null : $"the work of {about.Site} is taken back too early";
            case SiteEvent.Unlinked:
                link.Gateway = null;
                return null;
            case var other:
                bool isGateway = link.Gateway == author;
                (link.Gateway, link.LostMicros) =
                    other == SiteEvent.Lost ? ((MemberKey?)null, _micros) : (link.Gateway, 0);
                return isGateway ? null : $"{entry.Author} speaks for {about.Site}, but is not its gateway";
        }
    }

    private string? OnAccepted(CampaignGraph graph, LogEntry entry)
    {
        string? origin = (entry as LogEntry.CampaignSubmitted)?.Owner.Site;
        _campaigns[graph.Id] = (graph, origin);
        long milliCores = origin is null ? 0 : _campaigns.Values.Where(one => one.Origin == origin)
            .Where(one => !_last.GetValueOrDefault(new(one.Graph.Id, one.Graph.Activities.Count - 1)).State.IsFinal())
            .Sum(one => (long)one.Graph.Activities[^1].Resources.MilliCores);
        return origin is null || milliCores <= _links[origin].Terms.MilliCores
            ? null : $"{origin} has {milliCores} millicores here, more than its quota";
    }

    private string? OnChanged(CampaignChange change, LogEntry entry)
    {
        ActivityId activity = new(change.Campaign, change.Activity);
        (ActivityState was, Attempt attempt, AgentId? holder) = _last.GetValueOrDefault(activity);
        _last[activity] = (change.State, change.Attempt, change.Agent);
        (CampaignGraph graph, string? origin) = _campaigns.GetValueOrDefault(change.Campaign);
        if (entry is LogEntry.SiteReported { Event: SiteEvent.Reclaimed, Site: var site } && holder?.Site == site
            && was.IsOpen() && change.Code == ErrorCode.JobLost
            && LeaseEndOf(graph, change.Activity, _links[site]) is { } end)
        {
            Expired++;
            if (_micros < end)
            {
                return $"attempt {attempt} of {activity} is taken back from {site} during its lease";
            }
        }

        if (!Judges(entry, change) || (origin is not null && entry is not LogEntry.Delegated))
        {
            return null;
        }

        bool isHeld = was.IsOpen() && attempt == change.Attempt && holder?.Site == (entry as LogEntry.SiteEntry)?.Site;
        Reclaimed += isHeld && entry is LogEntry.SiteReported ? 1 : 0;
        Results += change.State == ActivityState.Completed ? 1 : 0;
        bool isRight = change.State switch
        {
            ActivityState.Assigned => was == ActivityState.Queued && origin is null
                && !graph.Activities[change.Activity].StaysAtSite
                && (entry is LogEntry.Delegated delegated ? delegated.Attempts.Contains((activity, change.Attempt))
                    : graph.Settings.ResumeFrom is not null || graph.Activities[change.Activity].IsRepeatable),
            ActivityState.Completed => isHeld && entry is LogEntry.DelegationsReported report && report.Results.Any(
                run => run.Activity == activity && run.Attempt == attempt && run.Outcome is ActivityOutcome.Succeeded),
            ActivityState.StagingIn or ActivityState.Running => isHeld,

            // It has read an earlier version of a result that the site has made again.
            ActivityState.Created when change.Code == ErrorCode.None && entry is LogEntry.DelegationsReported remade
                && remade.Results.Any(run => run is { Outcome: ActivityOutcome.Succeeded, Attempt.Number: > 1 }
                    && run.Activity.Campaign == change.Campaign
                    && graph.Parents(change.Activity).Contains(run.Activity.Index)) => true,

            // Only what a site holds or produced is withdrawn, along with the readers that were ready.
            _ => was is ActivityState.Queued or ActivityState.Created || holder is { IsSite: true }
                || change.State == ActivityState.Skipped,
        };
        return isRight ? null : $"attempt {change.Attempt} of {activity} goes from {was} at {holder} to {change.State}";
    }

    // A reuse check has none, and no simulated run is long enough to earn one.
    private double? LeaseEndOf(CampaignGraph graph, int index, Link link) =>
        graph.Activities[index] is not { IsRepeatable: false } spec || graph.Settings.ResumeFrom is not null ? null
        : spec.Lease is not null || spec.Placement.Site is not null
            ? link.LostMicros + (spec.Lease ?? TimeSpan.FromDays(3)).TotalMicroseconds
        : spec.Plugin.StartsWith(ForeignPlugin, StringComparison.Ordinal)
            ? _reconnectedMicros + link.Terms.ReclaimMicros : null;

    private sealed class Link(SiteTerms terms)
    {
        internal SiteTerms Terms => terms;

        internal MemberKey? Gateway { get; set; }

        internal long LostMicros { get; set; }
    }
}
