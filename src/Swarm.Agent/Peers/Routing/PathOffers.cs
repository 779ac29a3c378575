using Swarm.Protocol.V1;

namespace Swarm.Agent.Peers.Routing;

/// <summary>
/// Path-vector routing on demand: pings name the targets that this agent wants another path to, and each neighbour
/// answers with its own paths to them. A network that is whole carries none of this.
/// </summary>
internal sealed class PathOffers(RouteTable routes)
{
    /// <summary>The most forwarders on one path.</summary>
    internal const int MaxForwarders = 8;

    /// <summary>The most targets that one ping asks for.</summary>
    internal const int MaxWanted = 256;

    // The other neighbours learn of a new want with their next ping.
    private const int AskedAtOnce = 8;

    private static readonly TimeSpan s_forwarderCost = TimeSpan.FromMilliseconds(2);

    private readonly Lock _gate = new();
    private readonly Dictionary<Route, HashSet<object>> _wanted = [];
    private long _wants;

    /// <summary>A number that grows with each new target to ask for; 0 while there is none.</summary>
    internal long LastWant
    {
        get
        {
            lock (_gate)
            {
                return _wanted.Count == 0 ? 0 : _wants;
            }
        }
    }

    /// <summary>The targets to ask for, those without a path first.</summary>
    internal string[] Wanted
    {
        get
        {
            lock (_gate)
            {
                return _wanted.Count == 0 ? [] :
                [
                    .. _wanted.Keys.OrderBy(route => route.InUse is { Health.IsStalled: false })
                        .Take(MaxWanted).Select(route => route.Target),
                ];
            }
        }
    }

    /// <summary>Whether a peer's list of forwarders is well-formed.</summary>
    internal static bool IsPath(IReadOnlyCollection<string> via) =>
        via.Count <= MaxForwarders && via.All(name => AgentId.TryParse(name, out _));

    /// <summary>Asks for paths to a target for as long as any <paramref name="reason"/> wants them.</summary>
    internal void Want(Route route, object reason, bool isWanted)
    {
        lock (_gate)
        {
            if (_wanted.TryGetValue(route, out HashSet<object>? reasons))
            {
                if (isWanted)
                {
                    reasons.Add(reason);
                }
                else if (reasons.Remove(reason) && reasons.Count == 0)
                {
                    _wanted.Remove(route);
                }

                return;
            }

            if (!isWanted)
            {
                return;
            }

            _wanted[route] = [reason];
            _wants++;
        }

        foreach ((_, PathInUse path) in NeighboursBeside(route).OrderBy(one => one.Path.Health.Cost).Take(AskedAtOnce))
        {
            path.AskNow();
        }
    }

    /// <summary>This agent's offers to a neighbour.</summary>
    internal IEnumerable<PathOffer> For(AgentId neighbour, IEnumerable<string> wanted) =>
        from target in routes.Settings.Options.Forward ? wanted : []
        let path = routes.Find(target)?.InUse
        where path is { TakesForwarded: true, Stream.Via.Count: < MaxForwarders }
            && !path.Stream.Via.Contains(neighbour.Text)
        select new PathOffer
        {
            Target = target,
            Via = { path.Stream.Via },
            Micros = uint.CreateSaturating(path.Health.Cost.TotalMicroseconds),
        };

    /// <summary>Replaces a neighbour's offers.</summary>
    internal void Take(PathInUse neighbour, IReadOnlyCollection<PathOffer> offers)
    {
        IReadOnlyDictionary<string, PathOffer> old = neighbour.Offers;
        if (old.Count + offers.Count == 0)
        {
            return;
        }

        neighbour.Offers = offers.Take(MaxWanted).Where(one => routes.Find(one.Target) is not null && IsPath(one.Via))
            .DistinctBy(one => one.Target).ToDictionary(one => one.Target);
        foreach (PathOffer offer in neighbour.Offers.Values
            .Where(one => !one.Via.Equals(old.GetValueOrDefault(one.Target)?.Via)))
        {
            routes.Find(offer.Target)?.Changed.Raise();
        }
    }

    /// <summary>The relayed ways to a target: the fastest first, and those that have failed last.</summary>
    internal IEnumerable<(Way Way, TimeSpan Cost)> WaysTo(Route route)
    {
        IEnumerable<(Way Way, TimeSpan Cost)> ways = routes.IsStarting
            ? routes.All.Where(one => one != route && one.Seed is not null)
                .Select(seed => (Way.Through(seed.Target), PathHealth.Penalty))
            : from one in NeighboursBeside(route)
              let offer = one.Path.Offers.GetValueOrDefault(route.Target)
              where offer is not null
              select (Way.Through(one.Name), CostOf(one.Path, offer));
        return ways.OrderBy(one => route.Failures.FailedAt(one.Way)).ThenBy(one => one.Cost);
    }

    /// <summary>The members that could forward to a target.</summary>
    internal IEnumerable<(string Name, PathInUse Path)> NeighboursBeside(Route route) =>
        from other in routes.All
        let path = other.InUse
        where other != route && path is { IsNeighbour: true }
        select (other.Target, path);

    private static TimeSpan CostOf(PathInUse neighbour, PathOffer offer) =>
        neighbour.Health.Cost + TimeSpan.FromMicroseconds(offer.Micros) + ((offer.Via.Count + 1) * s_forwarderCost);
}
