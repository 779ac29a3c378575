using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

namespace Swarm.Core.State.Sites;

/// <summary>The links to other sites, and the unfinished work in both directions of each.</summary>
internal sealed partial class SiteTable(CampaignLedger ledger)
{
    private const int MaxSites = 64;

    private readonly SortedDictionary<string, SiteLink> _links = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, SiteInvitation> _invitations = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, SiteWork> _work = new(StringComparer.Ordinal);
    private long _lastRequestMicros;

    /// <summary>This site's name; empty until its first invitation or link.</summary>
    internal string Name { get; private set; } = "";

    /// <summary>Whether there is no link.</summary>
    internal bool IsEmpty => _links.Count == 0;

    /// <summary>The links, in order of their names.</summary>
    internal IReadOnlyCollection<SiteLink> Links => _links.Values;

    internal IReadOnlyCollection<SiteInvitation> Invitations => _invitations.Values;

    internal SiteLink? Find(string site) => _links.GetValueOrDefault(site);

    /// <summary>
    /// The link whose site holds an attempt or its outputs; null for a member, and if the link was removed.
    /// </summary>
    internal SiteLink? Find(MemberKey holder) =>
        holder.Agent.Site is { } site && Find(site) is { } link && link.Holder == holder ? link : null;

    /// <summary>The unfinished work of a linked site.</summary>
    internal SiteWork WorkOf(string site) => _work[site];

    internal void Set(SiteLink link) => _links[link.Site] = link;

    /// <summary>Why a request would be ignored; null if it would not.</summary>
    internal string? GetRefusalReason(SiteRequest request, long brokerMicros)
    {
        bool isLinked = _links.ContainsKey(request.Site);
        if (request.Verb is SiteVerb.Set or SiteVerb.Unlink)
        {
            return isLinked || (request.Verb == SiteVerb.Unlink && _invitations.ContainsKey(request.Site))
                ? null : $"no site '{request.Site}' is linked; 'swarm site list' shows the names";
        }

        int others = _links.Count + Invitations.Count(
            one => one.ExpiresMicros > brokerMicros && one.Site != request.Site);
        return isLinked ? $"site '{request.Site}' is linked already; run 'swarm site unlink {request.Site}' first"
            : Name.Length > 0 && Name != request.OwnName
                ? $"this site is called '{Name}', not '{request.OwnName}'; use that name in the invitation"
            : request.OwnName == request.Site ? $"both sites would be called '{request.Site}'; give each its own name"
            : others >= MaxSites ? $"a site can have {MaxSites} links and invitations; unlink one"
            : null;
    }

    /// <summary>Applies an operator's request.</summary>
    /// <returns>Why it is ignored, or null.</returns>
    internal string? Apply(LogEntry.SiteRequested requested, ulong sequence, long brokerMicros, ApplyResult applied)
    {
        (SiteRequest request, Requester requester) = (requested.Request, requested.Requester);
        string? refusal =
            requester.User.VerificationError is not null || !requester.User.IsInGroup(CampaignOwner.Operators)
                ? "only an operator may link sites"
            : !requester.IsAfter(_lastRequestMicros) ? "a newer request was already applied"
            : request.Verb == SiteVerb.Link && requested.Trust?.Authority != request.Pin
                ? "its trust list is not that of the inviting site"
            : GetRefusalReason(request, brokerMicros);
        if (refusal is not null)
        {
            return refusal;
        }

        _lastRequestMicros = Math.Max(_lastRequestMicros, requester.AtMicros);
        _invitations.RemoveWhere((site, one) => site == request.Site || one.ExpiresMicros <= brokerMicros);
        Name = request.Verb is SiteVerb.Invite or SiteVerb.Link ? request.OwnName : Name;
        switch (request.Verb)
        {
            case SiteVerb.Invite:
                _invitations[request.Site] = new SiteInvitation(
                    request.Site, request.Pin, request.ExpiresMicros, request.Terms!, request.Addresses);
                break;
            case SiteVerb.Link:
                Add(
                    new(request.Site, sequence, true, request.Addresses, request.Terms!, requested.Trust!),
                    brokerMicros);
                break;
            case SiteVerb.Set:
                Set(_links[request.Site] with { Terms = request.Terms!, Addresses = request.Addresses });
                break;
            case SiteVerb.Unlink when Find(request.Site) is { } link:
                EndAllWork(link, $"site {link.Site} was unlinked", applied);
                _links.Remove(link.Site);
                _work.Remove(link.Site);
                break;
        }

        return null;
    }

    /// <summary>Applies the use of an invitation.</summary>
    internal string? Join(LogEntry.SiteJoined joined, ulong sequence, long brokerMicros)
    {
        if (joined.Trust is null || !_invitations.TryGetValue(joined.Site, out SiteInvitation? invitation)
            || invitation.Pin != Digest.Of(joined.Secret.ToArray()) || invitation.ExpiresMicros <= brokerMicros)
        {
            return "no such invitation is open";
        }

        _invitations.Remove(joined.Site);
        Add(new(joined.Site, sequence, false, invitation.Addresses, invitation.Terms, joined.Trust), brokerMicros);
        return null;
    }

    /// <summary>Applies a newer trust list.</summary>
    internal string? Update(SiteLink link, LogEntry.SiteTrustUpdated updated)
    {
        if (!(updated.Trust?.Version > link.Trust.Version)
            || !link.Trust.Roots.Contains(Digest.Of(updated.Signer.Span)))
        {
            return "it is not newer than the site's trust list, or its authority did not sign it";
        }

        Set(link with { Trust = updated.Trust! });
        return null;
    }

    /// <summary>Applies a member's report about a link.</summary>
    internal string? Report(
        SiteLink link, LogEntry.SiteReported report, MemberKey author, long brokerMicros, ApplyResult applied)
    {
        switch (report.Event)
        {
            case SiteEvent.Connected:
            case SiteEvent.Heard when link.IsServedBy(author):
                Set(link with
                {
                    State = LinkState.Connected,
                    Gateway = author,
                    HeardMicros = brokerMicros,
                    Load = report.Load,
                    Offer = report.Offer?.AsKnownIn(ledger.Protocol) ?? link.Offer,
                });
                return null;
            case SiteEvent.Lost when link.IsServedBy(author):
                Lose(link, brokerMicros);
                return null;
            case SiteEvent.Reclaimed when IsReclaimDue(link, brokerMicros):
                Set(link with { State = LinkState.Reclaimed });
                string why = $"site {link.Site} was unreachable for too long";
                TakeBack(link, Expired(link, brokerMicros), StatusCause.SiteUnreachable, why, applied);
                return null;
            case SiteEvent.Unlinked:
                Set(link with { State = LinkState.Unlinked, LostMicros = brokerMicros, Offer = SiteOffer.None });
                EndAllWork(link, $"site {link.Site} has removed the link", applied);
                return null;
            default:
                return "the link has changed since";
        }
    }

    /// <summary>A link whose gateway has left the view has no connection.</summary>
    internal void OnViewChanged(MemberView view, long brokerMicros)
    {
        foreach (SiteLink link in _links.Values.ToArray())
        {
            if (link.State == LinkState.Connected && !view.Has(link.Gateway))
            {
                Lose(link, brokerMicros);
            }
        }
    }

    /// <summary>Follows the attempts and campaigns that an entry opened and closed.</summary>
    internal void Track(ApplyResult applied)
    {
        if (IsEmpty)
        {
            return;
        }

        applied.AffectsSites |= applied.IsViewNew;
        foreach ((ActivityId activity, _, MemberKey holder, _) in applied.Closed)
        {
            applied.AffectsSites |= Find(holder) is { } link && _work[link.Site].Delegated.Remove(activity);
        }

        foreach ((ActivityId activity, _, MemberKey holder) in applied.Opened)
        {
            applied.AffectsSites |= Find(holder) is { } link && _work[link.Site].Delegated.Add(activity);
        }

        foreach (CampaignChange change in applied.Changes)
        {
            if (ledger.Find(change.Campaign)?.Owner.Site is { } site && _work.TryGetValue(site, out SiteWork? work))
            {
                applied.AffectsSites = true;
                _ = change.Activity < 0 && change.State.IsFinal() && work.Hosted.Remove(change.Campaign);
            }
        }
    }

    /// <summary>Follows the reuse checks, which are assigned after the other changes of an entry.</summary>
    internal void TrackChecks(ApplyResult applied)
    {
        if (IsEmpty || ledger.Protocol < ProtocolVersion.ContinuedDelegations)
        {
            return;
        }

        foreach ((ActivityId activity, _, MemberKey holder, _) in applied.Closed)
        {
            applied.AffectsSites |= Find(holder) is { } link && _work[link.Site].Delegated.Remove(activity);
        }

        foreach ((ActivityId activity, Attempt attempt, MemberKey holder) in applied.Opened)
        {
            applied.AffectsSites |= Find(holder) is { } link && ledger.IsOpen(activity, attempt, holder, out _)
                && _work[link.Site].Delegated.Add(activity);
        }
    }

    /// <summary>Cancels a campaign that a site delegated, unless it has ended.</summary>
    internal void CancelHosted(SiteLink link, CampaignId campaign, string why, ApplyResult applied)
    {
        if (_work[link.Site].Hosted.Remove(campaign))
        {
            ledger.Cancel(new LogEntry.CampaignCanceled(campaign, why), applied);
        }
    }

    private void Add(SiteLink link, long brokerMicros)
    {
        Set(link with { LostMicros = brokerMicros });
        _work[link.Site] = new SiteWork();
    }

    private void Lose(SiteLink link, long brokerMicros) =>
        Set(link with { State = LinkState.Unreachable, LostMicros = brokerMicros });

    private void EndAllWork(SiteLink link, string why, ApplyResult applied)
    {
        TakeBack(link, _work[link.Site].Delegated, StatusCause.SiteUnlinked, why, applied);
        foreach (CampaignId campaign in _work[link.Site].Hosted.ToArray())
        {
            CancelHosted(link, campaign, why, applied);
        }
    }

    // The attempts are closed, which fences off their results.
    private void TakeBack(
        SiteLink link, IEnumerable<ActivityId> activities, StatusCause cause, string why, ApplyResult applied)
    {
        ActivityOutcome outcome =
            new ActivityOutcome.Released(ErrorCode.JobLost, why) { Facts = StatusFacts.Of(cause) };
        foreach (ActivityId activity in activities)
        {
            Attempt attempt = ledger.Find(activity.Campaign)!.Activities[activity.Index].Attempt;
            ledger.End(link.Holder, new RunResult(activity, attempt, outcome), applied);
        }

        ledger.RecomputeAll(link.Holder, ChangeReason.Of(outcome), applied);
    }
}
