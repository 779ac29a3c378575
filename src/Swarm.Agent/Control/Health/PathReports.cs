using Swarm.Agent.Peers.Routing;
using Swarm.Protocol;
using AgentTotals = Swarm.Protocol.V1.NetworkPaths.Types.Agent;
using NetworkPath = Swarm.Protocol.V1.NetworkPaths.Types.Path;
using NetworkPaths = Swarm.Protocol.V1.NetworkPaths;

namespace Swarm.Agent.Control.Health;

/// <summary>Encodes an agent's paths, and combines those of the members.</summary>
internal static class PathReports
{
    /// <summary>The most paths in a reply. 250 agents have 62,500, which would not fit into a message.</summary>
    internal const int MaxPaths = 2000;

    private const int MaxForwarders = 8;
    private const int MaxFailureLength = 160;

    // No sum of MaxPaths figures overflows.
    private const long MaxFigure = 1L << 50;

    internal static NetworkPaths Of(string name, RouteTable routes) => Validate(name, new NetworkPaths
    {
        Agents =
        {
            new AgentTotals
            {
                ForwardedBytes = routes.ForwardedBytes,
                ForwardedConnections = routes.Forwarded,
                IsForwardingFull = routes.IsForwardingFull,
            },
        },
        Paths = { routes.Report().Select(Encode) },
    });

    /// <summary>The number of an agent's paths of every kind.</summary>
    internal static IEnumerable<(string Kind, int Count)> CountByKind(RouteTable routes)
    {
        ILookup<string, PathReport> paths = routes.Report().ToLookup(path => NameOf(path.Kind));
        return PathKinds.All.Select(kind => (kind, paths[kind].Count()));
    }

    /// <summary>A bounded, printable copy of a member's report, in which it speaks only for itself.</summary>
    internal static NetworkPaths Validate(string name, NetworkPaths? report)
    {
        if (report?.Agents is not [var totals, ..])
        {
            return new NetworkPaths();
        }

        NetworkPath[] paths =
        [
            .. report.Paths.Where(path => path.To != name && PathKinds.All.Contains(path.Kind)
                    && (path.To.Length == 0 || IsName(path.To)))
                .DistinctBy(path => path.To).Take(MaxPaths).Select(path => Validate(name, path)),
        ];
        AgentTotals agent = new()
        {
            Name = name,
            Direct = paths.Count(path => path.Kind == PathKinds.Direct),
            Reversed = paths.Count(path => path.Kind == PathKinds.Reversed),
            Relayed = paths.Count(path => path.Kind == PathKinds.Relayed),
            Missing = paths.Count(path => path.Kind == PathKinds.None),
            ForwardedBytes = Clamp(totals.ForwardedBytes),
            ForwardedConnections = Math.Max(0, totals.ForwardedConnections),
            IsForwardingFull = totals.IsForwardingFull,
        };
        return new NetworkPaths { Agents = { agent }, Paths = { paths } };
    }

    internal static NetworkPaths Merge(params IReadOnlyCollection<NetworkPaths> reports) => new()
    {
        Agents = { reports.SelectMany(one => one.Agents).OrderBy(agent => agent.Name, StringComparer.Ordinal) },
        Paths = { reports.SelectMany(one => one.Paths) },
    };

    /// <summary>Keeps the paths that a client is most likely to look for, in that order.</summary>
    internal static NetworkPaths Truncate(NetworkPaths all) => new()
    {
        Agents = { all.Agents },
        Paths =
        {
            all.Paths.OrderByDescending(path => path.Kind == PathKinds.None)
                .ThenByDescending(path => path is { WasDirect: true, Kind: not PathKinds.Direct })
                .ThenByDescending(path => path.SentBytes + path.ReceivedBytes).Take(MaxPaths),
        },
    };

    private static NetworkPath Validate(string name, NetworkPath path) => new()
    {
        From = name,
        To = path.To,
        Kind = path.Kind,
        Via = { path.Via.Where(IsName).Take(MaxForwarders) },
        RoundTripMicros = Clamp(path.RoundTripMicros),
        AgeMicros = Clamp(path.AgeMicros),
        WasDirect = path.WasDirect,
        DirectFailure = Printable.Of(path.DirectFailure, MaxFailureLength),
        SentBytes = Clamp(path.SentBytes),
        ReceivedBytes = Clamp(path.ReceivedBytes),
    };

    private static NetworkPath Encode(PathReport path) => new()
    {
        To = path.Target == RouteTable.LogName ? "" : path.Target,
        Kind = NameOf(path.Kind),
        Via = { path.Via },
        RoundTripMicros = (long)path.RoundTrip.TotalMicroseconds,
        AgeMicros = (long)path.Age.TotalMicroseconds,
        WasDirect = path.WasDirect,
        DirectFailure = path.DirectFailure,
        SentBytes = path.SentBytes,
        ReceivedBytes = path.ReceivedBytes,
    };

    private static string NameOf(PathKind? kind) => kind switch
    {
        PathKind.Direct => PathKinds.Direct,
        PathKind.Reversed => PathKinds.Reversed,
        PathKind.Relayed => PathKinds.Relayed,
        _ => PathKinds.None,
    };

    private static bool IsName(string text) => AgentId.TryParse(text, out _);

    private static long Clamp(long figure) => Math.Clamp(figure, 0, MaxFigure);
}
