using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Sites;
using Swarm.Agent.Sites;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.State.Sites;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Administration;

/// <summary>Invites, links, lists, changes and unlinks sites.</summary>
internal sealed class SiteRequestHandler(
    ICoreReader reader,
    PeerIdentity identity,
    SubmissionHandler submissions,
    SiteDialer dialer,
    SiteSessions sessions)
{
    private static readonly TimeSpan s_connectTimeout = TimeSpan.FromSeconds(15);

    internal async Task<V1.OrderSiteReply> ChangeAsync(V1.OrderSiteRequest request, CancellationToken cancellationToken)
    {
        SiteRequest wanted = SiteCodec.ReadRequest(request.SiteOrder.Memory);
        LogEntry.SiteRequested entry = new(wanted, null);
        submissions.Authenticate(entry.SignedText, request.Order);
        foreach (string address in wanted.Addresses)
        {
            PeerAddress.Of(address);
        }

        V1.SiteEntry? before = await reader.QueryAsync(
            (core, now) => core.Queries.Sites.GetRefusalReason(wanted) is { } refusal
                ? throw new SwarmException(ErrorCode.BadReference, refusal)
                : Describe(core.Queries, now).Sites.FirstOrDefault(one => one.Name == wanted.Site),
            cancellationToken);
        if (wanted.Verb == SiteVerb.Link)
        {
            Digest secret = ModelCodec.Decode(request.Secret);
            entry = entry with { Trust = await dialer.JoinAsync(wanted, secret, cancellationToken) };
        }

        await submissions.RequestAsync(
            entry,
            request.Order,
            queries => IsApplied(wanted, queries.Sites),
            why => new SwarmException(
                ErrorCode.BadReference, $"the request had no effect: {why}; 'swarm site list' shows the links"),
            cancellationToken);
        if (wanted.Verb == SiteVerb.Link)
        {
            await reader.WaitAsync(
                core => core.Queries.Sites.Find(wanted.Site)?.State != LinkState.Unreachable,
                s_connectTimeout,
                cancellationToken);
        }

        return await reader.QueryAsync(
            (core, now) => new V1.OrderSiteReply
            {
                Site = Describe(core.Queries, now).Sites.FirstOrDefault(one => one.Name == wanted.Site)
                    ?? new V1.SiteEntry { Name = wanted.Site, State = "removed", Terms = before?.Terms },
                Token = wanted.Verb != SiteVerb.Invite ? null : new V1.SiteToken
                {
                    Site = wanted.OwnName,
                    Invited = wanted.Site,
                    Authority = ModelCodec.Encode(SiteAuthority.Describe(identity.Credentials.Trust.Text)!.Authority),
                    Addresses = { core.Queries.Sites.AddressesFor(wanted.Addresses) },
                },
            },
            cancellationToken);
    }

    internal Task<V1.ListSitesReply> ListAsync(CancellationToken cancellationToken) =>
        reader.QueryAsync((core, now) => Describe(core.Queries, now), cancellationToken);

    private static bool IsApplied(SiteRequest wanted, SiteQueries sites) => wanted.Verb switch
    {
        SiteVerb.Invite => sites.Invitations.Any(one => one.Pin == wanted.Pin),
        SiteVerb.Unlink => sites.Find(wanted.Site) is null && sites.Invitations.All(one => one.Site != wanted.Site),
        _ => sites.Find(wanted.Site) is { } link && link.Terms == wanted.Terms
            && link.Addresses.SequenceEqual(wanted.Addresses),
    };

    private V1.ListSitesReply Describe(CoreQueries queries, Instant now)
    {
        long micros = queries.EstimateBrokerMicros(now);
        return new V1.ListSitesReply
        {
            Name = queries.Sites.Name,
            Sites =
            {
                queries.Sites.Links.Select(link => Describe(link, queries.Sites, micros)),
                queries.Sites.Invitations.Where(one => one.ExpiresMicros > micros).Select(one => new V1.SiteEntry
                {
                    Name = one.Site,
                    State = "invited",
                    Terms = SiteCodec.Write(one.Terms),
                    Addresses = { one.Addresses },
                    Note = $"the token is valid for {(one.ExpiresMicros - micros) / 60_000_000} more minutes",
                }),
            },
        };
    }

    private V1.SiteEntry Describe(SiteLink link, SiteQueries sites, long micros)
    {
        V1.SiteEntry entry = new()
        {
            Name = link.Site,
            State = link.State.ToString().ToLowerInvariant(),
            Terms = SiteCodec.Write(link.Terms),
            Addresses = { link.Addresses },
            Dials = link.Dials,
            Gateway = link.Gateway.Agent.Text,
            RoundTripMicros = link.Load.RoundTripMicros,
            Agents = { link.Offer.Agents.Select(one => one.Agent.Text) },
            QuotaMilliCores = link.Offer.QuotaMilliCores,
            FreeMilliCores = link.Load.FreeMilliCores,
            Delegated = sites.DelegatedTo(link).Count,
            Hosted = sites.HostedFor(link).Count,
            Note = link.State switch
            {
                LinkState.Unlinked => $"its operator has removed the link; run 'swarm site unlink {link.Site}'",
                not LinkState.Connected => string.Join(
                    "; ", new[] { sites.DescribeWait(link), sessions.ProblemOf(link.Site) }.OfType<string>()),
                _ when link.Offer is { IsHourUsedUp: true, QuotaMilliCores: > 0 } =>
                    $"its hourly quota is used up; its operator can run 'swarm site set {sites.Name} --per-hour N'",
                _ when link.Terms.MilliCores > 0 && sites.OfferFor(link, micros).IsHourUsedUp =>
                    $"it has used up this hour's quota here; 'swarm site set {link.Site} --per-hour N' raises it",
                _ when link.Terms.MilliCores > 0 && sites.OfferFor(link, micros).Agents.Count == 0 =>
                    $"no agent here accepts its work: add '*@{link.Site}' to the owners of an 'allow' rule",
                _ => "",
            },
        };
        if (link.HeardMicros > 0)
        {
            entry.HeardAgoMicros = Math.Max(0, micros - link.HeardMicros);
        }

        return entry;
    }
}
