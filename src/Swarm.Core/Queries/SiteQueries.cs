using Swarm.Core.Authorisation;
using Swarm.Core.Local.Sites;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.State.Sites;
using Swarm.Core.Views;

namespace Swarm.Core.Queries;

/// <summary>Read-only queries about linked sites.</summary>
public sealed class SiteQueries
{
    private const int MaxScanned = 4096;

    private readonly ReplicatedState _state;
    private readonly SiteCosts _costs;
    private readonly CoreQueries _core;

    internal SiteQueries(ReplicatedState state, SiteCosts costs, CoreQueries core) =>
        (_state, _costs, _core) = (state, costs, core);

    /// <summary>The decisions of a gateway about the attempts that another site holds.</summary>
    public OutboundDecisions Outbound => new(_state, _core);

    /// <summary>The decisions of a gateway about what another site delegates.</summary>
    public InboundDecisions Inbound => new(_state, _core);

    /// <summary>This site's name; empty until its first invitation or link.</summary>
    public string Name => _state.Sites.Name;

    /// <summary>The links, in order of their names.</summary>
    public IReadOnlyCollection<SiteLink> Links => _state.Sites.Links;

    /// <summary>The invitations that were not used; some may have expired.</summary>
    public IReadOnlyCollection<SiteInvitation> Invitations => _state.Sites.Invitations;

    /// <summary>Whether any activity is ready, so that the load of other sites matters.</summary>
    public bool HasReadyWork => _state.Ledger.Ready.Count > 0;

    public SiteLink? Find(string site) => _state.Sites.Find(site);

    /// <summary>Why a request would be ignored; null if it would not.</summary>
    public string? GetRefusalReason(SiteRequest request) => _state.Sites.GetRefusalReason(request, _state.BrokerMicros);

    /// <summary>Why a site would not run an activity, by its last summary; null if it would.</summary>
    public string? GetRefusalReason(SiteLink link, CampaignGraph graph, CampaignOwner owner, ActivitySpec activity) =>
        _costs.GetRefusalReason(link, graph, owner, activity);

    /// <summary>The activities whose open attempt a site holds.</summary>
    public IReadOnlyCollection<ActivityId> DelegatedTo(SiteLink link) => _state.Sites.WorkOf(link.Site).Delegated;

    /// <summary>Until when the last attempt of an unreachable site is awaited; null if it holds none.</summary>
    public string? DescribeWait(SiteLink link) => DelegatedTo(link) is { Count: > 0 } held
        ? LeaseNote.Of(held.Max(activity => _state.Sites.LeaseEndMicros(link, activity))) : null;

    /// <summary>The unfinished campaigns that a site delegated to this one.</summary>
    public IReadOnlyCollection<CampaignId> HostedFor(SiteLink link) => _state.Sites.WorkOf(link.Site).Hosted;

    /// <summary>The id that an attempt has at a site.</summary>
    public CampaignId IdOf(SiteLink link, ActivityId activity, Attempt attempt) =>
        Delegation.IdOf(Name, _state.Views.Swarm, link.Holder, activity, attempt);

    /// <summary>
    /// The link and the delegation that produced an activity's outputs; null if they are not at a linked site.
    /// </summary>
    public (SiteLink Link, CampaignId Id)? SourceOf(ActivityId producer) =>
        _core.Find(producer.Campaign)?.Record.Activities[producer.Index] is { State: ActivityState.Completed } made
        && _state.Sites.Find(made.Holder) is { } link ? (link, IdOf(link, producer, made.Attempt)) : null;

    /// <summary>The state of a campaign that a site delegated over its current link; null if there is none.</summary>
    public HostedStatus? StatusOf(SiteLink link, CampaignId id)
    {
        if (_core.HeaderOf(id) is not { IsDeleted: false } header || !HostedLifetime.IsOf(link, header))
        {
            return null;
        }

        CampaignQueries campaign = _core.Find(id)!;
        int index = campaign.Graph.Activities.Count - 1;
        ActivitySnapshot activity = campaign.Activity(index);
        return new HostedStatus(
            new ActivityId(id, index),
            activity,
            campaign.Record.Reuse.ProvenanceOf(index),
            [.. campaign.Record.Hosted?.ProvidedOutside.Take(Provenance.MaxInputs) ?? []],
            activity.State == ActivityState.Queued && _core.View.Members.All(
                member =>
                    _core.GetRefusalReason(member, campaign.Owner, campaign.Graph.Activities[index]) is not null));
    }

    /// <summary>The summary of this site's capabilities for a linked one.</summary>
    public SiteOffer OfferFor(SiteLink link, long brokerMicros) => new SiteOffer(
        [
            .. Hosts(link).Take(SiteOffer.MaxAgents).Select(member => (member.Agent, member.Capabilities with
            {
                Allow = new AllowPolicy([.. RulesFor(link, member)]),
                EndsMicros = 0,
            })),
        ],
        link.Terms.MilliCores,
        link.Dials ? [] : AddressesFor(link.Addresses))
    {
        Protocol = _core.Protocol,
        IsHourUsedUp = HostingRules.GetHourlyDelay(link, brokerMicros) is not null,
    }.AsKnownIn(_core.Protocol);

    /// <summary>
    /// The addresses at which an invited site connects: the given ones, or else those of the members.
    /// </summary>
    public IReadOnlyList<string> AddressesFor(IReadOnlyList<string> given) => given.Count > 0 ? given
        :
        [
            .. _state.View.Members.Where(member => member.Capabilities.EndsMicros == 0)
                .Select(member => member.Endpoint).Take(SiteRequest.MaxAddresses),
        ];

    /// <summary>The cores that the running and ready work of others leaves for a linked site.</summary>
    public int FreeMilliCoresFor(SiteLink link, long brokerMicros)
    {
        if (HostingRules.GetHourlyDelay(link, brokerMicros) is not null)
        {
            return 0;
        }

        Member[] hosts = [.. Hosts(link)];
        long free = hosts.Sum(
            member => member.Capabilities.Total.MilliCores - _state.Ledger.HeldMilliCores(member.Agent));
        free += HostedFor(link).Select(id => _state.Ledger.Find(id)!)
            .Where(campaign => campaign.Activities[^1].State.IsOpen())
            .Sum(campaign => (long)campaign.Graph.Activities[^1].Resources.MilliCores);
        foreach (ReadyActivity ready in _state.Ledger.Ready.ScanAll().Activities.Take(MaxScanned))
        {
            if (free <= 0)
            {
                break;
            }

            CampaignRecord campaign = _state.Ledger.Find(ready.Campaign)!;
            ActivitySpec spec = campaign.Spec(ready.Index);
            bool competes = campaign.Owner.Site != link.Site
                && hosts.Any(member => member.Capabilities.CanRun(member.Agent, campaign.Owner, spec));
            free -= competes ? spec.Resources.MilliCores : 0;
        }

        return (int)Math.Clamp(free, 0, link.Terms.MilliCores);
    }

    /// <summary>The sites that hold attempts of a campaign, and when each was last heard; empty if none does.</summary>
    public string DescribeHolders(CampaignId campaign, long brokerMicros) => string.Join(
        "; ",
        from link in Links
        let count = DelegatedTo(link).Count(activity => activity.Campaign == campaign)
        where count > 0
        select $"{count} {(count == 1 ? "activity is" : "activities are")} delegated; {Describe(link, brokerMicros)}");

    /// <summary>
    /// Estimates the cost of an activity at each linked site. The campaign need not have been submitted.
    /// </summary>
    internal IEnumerable<CandidateSnapshot> Candidates(CampaignGraph graph, int index, CampaignOwner owner)
    {
        CampaignRecord? campaign = _state.Ledger.Find(graph.Id);
        ActivitySpec spec = campaign?.Spec(index) ?? graph.Activities[index];
        foreach (SiteLink link in Links)
        {
            long bytes = campaign is null ? 0 : _costs.MoveBytes(link, campaign, index);
            int speed = _costs.SpeedAt(link, owner, spec) is > 0 and var known ? known : 1000;
            yield return new CandidateSnapshot(
                link.Holder.Agent,
                GetRefusalReason(link, graph, owner, spec)
                    ?? (link.State == LinkState.Connected ? "" : "it is unreachable"),
                SiteCosts.OverheadMicros(link),
                bytes,
                SiteCosts.TransferMicros(link, bytes),
                _state.History.ExpectedMicros(graph, index, speed));
        }
    }

    /// <summary>What linked sites have to do with an activity's state, and how old that knowledge is.</summary>
    internal IEnumerable<StatusNote> Explain(CampaignRecord campaign, int index, long brokerMicros)
    {
        ActivityRecord record = campaign.Activities[index];
        ActivitySpec spec = campaign.Spec(index);
        if (record.State.IsOpen() && _state.Sites.Find(record.Holder) is { } holder)
        {
            CampaignId id = IdOf(holder, new ActivityId(campaign.Graph.Id, index), record.Attempt);
            yield return StatusNote.Of($"it is campaign {id} there; {Describe(holder, brokerMicros)}");
            if (holder.State != LinkState.Connected)
            {
                yield return StatusNote.Of(
                    $"if that site is gone for good, 'swarm site unlink {holder.Site}' ends the wait");
            }
        }
        else if (record.State == ActivityState.Queued && _costs.AwaitedBy(campaign, index) is { } awaited)
        {
            string why = $"it waits for an input at another site; {Describe(awaited, brokerMicros)}";
            yield return awaited.State == LinkState.Connected
                ? StatusNote.Of(why) : StatusNote.Of(why, WaitKind.UnreachableSite, awaited.Site);
        }
        else if (record.State == ActivityState.Queued)
        {
            if (spec.Placement.Site is { } site && Find(site) is null)
            {
                yield return StatusNote.Of(
                    $"no site '{site}' is linked; 'swarm site list' shows the links", WaitKind.UnlinkedSite, site);
            }

            foreach (SiteLink link in Links.Where(link => (spec.Placement.Site ?? link.Site) == link.Site))
            {
                (WaitKind kind, string why) = ExplainAt(link, campaign, spec, brokerMicros);
                yield return StatusNote.Of(why, kind, link.Site);
            }
        }
    }

    private (WaitKind Kind, string Why) ExplainAt(
        SiteLink link, CampaignRecord campaign, ActivitySpec spec, long brokerMicros)
    {
        if (GetRefusalReason(link, campaign.Graph, campaign.Owner, spec) is { } refusal)
        {
            // The state of the link matters only for work that may leave this site.
            WaitKind kind = link switch
            {
                _ when SiteCosts.GetStayReason(link, campaign.Graph, campaign.Owner, spec) is not null =>
                    WaitKind.RefusingSite,
                { State: LinkState.Unlinked } => WaitKind.UnlinkedSite,
                { HeardMicros: 0 } => WaitKind.UnreachableSite,
                _ => WaitKind.RefusingSite,
            };
            return (kind, $"it cannot go to site {link.Site}: {refusal}");
        }

        if (link is { Offer.IsHourUsedUp: true, State: LinkState.Connected })
        {
            return (WaitKind.SiteQuota,
                $"it cannot go to site {link.Site} before the next full hour: its hourly quota is used up");
        }

        return (link.State == LinkState.Connected ? WaitKind.Site : WaitKind.UnreachableSite,
            $"it could go to site {link.Site}, where {Math.Max(0, _costs.FreeMilliCores(link)) / 1000.0:0.###} cores "
            + $"were free; {Describe(link, brokerMicros)}");
    }

    private static string Describe(SiteLink link, long brokerMicros) =>
        $"site {link.Site} was last heard {Seconds(brokerMicros - link.HeardMicros)} s ago" + link.State switch
        {
            LinkState.Connected => "",
            LinkState.Unreachable => " and is unreachable; its work is taken back in "
                + $"{Seconds(link.ReclaimAtMicros - brokerMicros)} s, unless its lease is longer",
            _ => " and is unreachable",
        };

    private static long Seconds(long micros) => Math.Max(0, micros) / 1_000_000;

    private static IEnumerable<AllowRule> RulesFor(SiteLink link, Member member) =>
        from rule in member.Capabilities.Allow.Rules
        let owners = rule.Owners.Where(
            owner => !owner.StartsWith(AllowRule.GroupPrefix) && new CampaignOwner(owner, []).Site == link.Site)
            .ToArray()
        where owners.Length > 0
        select rule with { Owners = owners };

    // A site that is granted nothing learns nothing.
    private IEnumerable<Member> Hosts(SiteLink link) =>
        link.Terms.MilliCores == 0 ? [] : _state.View.Members.Where(member => RulesFor(link, member).Any());
}
