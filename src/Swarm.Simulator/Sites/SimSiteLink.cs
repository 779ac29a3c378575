using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Sites;

/// <summary>A simulated link between two sites, which is cut at random times and may be removed.</summary>
internal sealed class SimSiteLink
{
    private const long FaultsEndMicros = 40_000_000;

    private readonly Rng _rng;
    private readonly SiteTerms _terms;
    private readonly List<(long From, long Until)> _cuts = [];
    private readonly long _unlinkAt;

    /// <param name="inviting">The end that invites.</param>
    /// <param name="dialling">The other end.</param>
    /// <param name="rng">Draws the terms and the faults.</param>
    /// <param name="isMortal">Whether the link may end for good.</param>
    internal SimSiteLink(SimGateway inviting, SimGateway dialling, Rng rng, bool isMortal)
    {
        (Ends, _rng) = ([inviting, dialling], rng);
        _terms =
            new SiteTerms(1000 * (2 + (int)rng.Below(6)), 100_000, long.MaxValue, 2_000_000 + rng.Below(8_000_000));
        for (long at = 8_000_000 + rng.Below(6_000_000); at < FaultsEndMicros; at += rng.Below(12_000_000))
        {
            _cuts.Add((at, at += rng.Below(15_000_000)));
        }

        long end = isMortal ? 10_000_000 + rng.Below(20_000_000) : long.MaxValue;
        _unlinkAt = rng.Below(2) == 0 ? end : long.MaxValue;
        _cuts.Add((_unlinkAt == end ? long.MaxValue : end, long.MaxValue));
    }

    internal SimGateway[] Ends { get; }

    /// <summary>Whether each site has the link, or has had it.</summary>
    internal bool IsLinked { get; private set; }

    internal void Step(long now)
    {
        if (!IsLinked)
        {
            IsLinked = Link(Ends[0], Ends[1], isInviting: true) && Link(Ends[1], Ends[0], isInviting: false);
            return;
        }

        if (now >= _unlinkAt && Ends[0].Draw() is { } member)
        {
            Ends[0].Append(member, new LogEntry.SiteRequested(new(SiteVerb.Unlink, Ends[1].Name, default), null));
        }

        bool isUp = !_cuts.Exists(cut => cut.From <= now && now < cut.Until);
        if (!isUp || Ends.Any(end => !end.IsUsable(end.Process)) || (now < FaultsEndMicros && _rng.Below(200) == 0))
        {
            SimProcess?[] drawn = [.. Ends.Select(end => isUp ? end.Draw() : null)];
            (Ends[0].Process, Ends[1].Process) = drawn.Contains(null) ? (null, null) : (drawn[0], drawn[1]);
        }

        Array.ForEach(Ends, end => end.Idle());
        if (Ends[0].Process is not null)
        {
            Ends[0].Exchange(Ends[1]);
            Ends[1].Exchange(Ends[0]);
        }
    }

    // Repeats the entries until a member shows the link, since any append may be lost.
    private bool Link(SimGateway own, SimGateway other, bool isInviting)
    {
        SimProcess? member = own.World.Agents.Select(agent => agent.Process)
            .FirstOrDefault(process => process is { IsUp: true } && process.Core.Queries.View.Has(process.Self));
        if (member is null || member.Core.Queries.Sites.Find(other.Name) is not null)
        {
            return member is not null;
        }

        SiteTrust trust = new("", 1, [Digest.Of(SimGateway.RootOf(other.Name))]);
        Digest secret = Digest.Of(SimGateway.RootOf(own.Name));
        SiteRequest request = new(isInviting ? SiteVerb.Invite : SiteVerb.Link, other.Name, default)
        {
            OwnName = own.Name,
            Terms = _terms,
            Pin = isInviting ? Digest.Of(secret.ToArray()) : trust.Authority,
            ExpiresMicros = long.MaxValue,
        };
        own.Append(member, isInviting && member.Core.Queries.Sites.Invitations.Any(one => one.Site == other.Name)
            ? new LogEntry.SiteJoined(other.Name, secret, trust) : new LogEntry.SiteRequested(request, trust));
        return false;
    }
}
