using System.Collections.Concurrent;
using System.Threading.Channels;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Peers.Routing;

/// <summary>An agent's routes to the members and the log; see docs/design/overlay.md. Thread-safe.</summary>
internal sealed class RouteTable : IAsyncDisposable
{
    /// <summary>The target that stands for the log. No agent can have this name.</summary>
    internal const string LogName = "(log)";

    private readonly ConcurrentDictionary<string, Route> _routes = new();
    private readonly Signal _changed = new();
    private readonly Lock _pruning = new();
    private volatile bool _hasLinked;

    internal RouteTable(RoutingSettings settings)
    {
        Settings = settings;
        Load = new LinkLoad(settings.Options, settings.Time);
        Offers = new PathOffers(this);
        Dialer = new PathDialer(this);
        Hops = new HopServer(this);
    }

    internal RoutingSettings Settings { get; }

    internal LinkLoad Load { get; }

    internal PathOffers Offers { get; }

    internal PathDialer Dialer { get; }

    internal HopServer Hops { get; }

    internal ForwardingQuota Quota { get; } = new();

    internal IEnumerable<Route> All => _routes.Select(one => one.Value);

    /// <summary>Whether no link has opened yet, so that the seeds are the only known forwarders.</summary>
    internal bool IsStarting => !_hasLinked;

    /// <summary>Completes when a member, a path or the reason against a direct one changes.</summary>
    internal Task Changed => _changed.Next;

    /// <summary>The bytes that this process has forwarded for others.</summary>
    internal long ForwardedBytes => Quota.Bytes;

    /// <summary>The connections that it forwards now.</summary>
    internal int Forwarded => Quota.Count;

    /// <summary>Whether it would refuse some connections.</summary>
    internal bool IsForwardingFull => Quota.IsFull;

    internal Route To(string target) =>
        _routes.GetOrAdd(target, static (name, time) => new Route(name, time), Settings.Time);

    internal Route? Find(string target) => _routes.GetValueOrDefault(target);

    /// <summary>The paths to the linked members and the log.</summary>
    internal IReadOnlyList<PathReport> Report() =>
    [
        .. All.Where(route => route.Endpoint is not null || route.Target == LogName)
            .OrderBy(route => route.Target, StringComparer.Ordinal).Select(route => route.Report()),
    ];

    /// <summary>Opens a connection to a member's port. The caller runs TLS on it.</summary>
    /// <exception cref="IOException">There is no path.</exception>
    internal async Task<PathStream> OpenAsync(
        AgentId peer, string endpoint, Traffic traffic, CancellationToken cancellationToken) =>
        (await Dialer.OpenAsync(To(peer.Text), endpoint, traffic, cancellationToken)).Counted();

    /// <summary>Sets the members that this agent keeps links to, with their addresses.</summary>
    internal void SetMembers(IReadOnlyDictionary<string, string> endpoints)
    {
        Load.Links = endpoints.Count;
        lock (_pruning)
        {
            foreach (Route route in All.Union(endpoints.Keys.Select(To)).ToArray())
            {
                if (endpoints.GetValueOrDefault(route.Target) is var endpoint && endpoint != route.Endpoint)
                {
                    route.Endpoint = endpoint;
                    route.Changed.Raise();
                    _changed.Raise();
                }

                if (route.IsUnused && route.Target != LogName)
                {
                    _routes.TryRemove(route.Target, out _);
                }
            }
        }
    }

    /// <summary>Notes that an agent, which may not be a member yet, will call back on request.</summary>
    internal Route AddCallBacks(AgentId caller, ChannelWriter<Guid> tickets)
    {
        lock (_pruning)
        {
            Route route = To(caller.Text);
            route.AddCallBacks(tickets);
            return route;
        }
    }

    /// <summary>Notes the address at which a member has answered a starting agent.</summary>
    internal void AddSeed(AgentId member, string address)
    {
        if (IsStarting)
        {
            To(member.Text).Seed = address;
        }
    }

    internal void Use(Route route, PathInUse path)
    {
        if (route.Use(path))
        {
            Log.PathChanged(Settings.Log, route.Target == LogName ? "the log" : route.Target, path.Stream.Description);
        }

        if (path.IsNeighbour)
        {
            _hasLinked = true;
        }

        Measure(route, path, path.Health);
        _changed.Raise();
    }

    internal void End(Route route, PathInUse path)
    {
        Offers.Want(route, path, false);
        if (route.End(path))
        {
            _changed.Raise();
        }
    }

    /// <summary>Keeps the reason for the report, if the way is a direct one.</summary>
    internal void NoteFailure(Route route, Way way, string reason)
    {
        if (way.Kind == PathKind.Direct && route.DirectFailure != reason)
        {
            route.DirectFailure = reason;
            _changed.Raise();
        }
    }

    /// <summary>Records a path's health. Only a sound path without forwarders needs no alternatives.</summary>
    internal void Measure(Route route, PathInUse path, PathHealth health)
    {
        path.Health = health;
        bool isWanted = path.Way.IsRelayed || health.IsStalled || route.IsDoubted;
        Offers.Want(route, path, isWanted);
        if (isWanted)
        {
            route.Changed.Raise();
        }
    }

    /// <summary>Closes the connections that this agent serves for others.</summary>
    public ValueTask DisposeAsync() => Hops.DisposeAsync();
}
