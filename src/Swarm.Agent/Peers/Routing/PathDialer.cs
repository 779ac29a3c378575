using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Tls;
using Swarm.Protocol.V1;

namespace Swarm.Agent.Peers.Routing;

/// <summary>Opens connections along paths. Every failure is an <see cref="IOException"/>.</summary>
internal sealed class PathDialer(RouteTable routes)
{
    private const int MaxRelayedWays = 3;

    /// <summary>Opens a TCP connection to <c>host:port</c>.</summary>
    internal static async Task<PathStream> DirectAsync(
        TcpDialer dialer, string address, CancellationToken cancellationToken)
    {
        try
        {
            (Socket socket, bool isProxied) =
                await PeerDialer.ConnectAsync(dialer, new Uri($"tcp://{address}"), cancellationToken);
            return new PathStream(new NetworkStream(socket, ownsSocket: true), Way.To(address))
            {
                Socket = socket,
                IsProxied = isProxied,
            };
        }
        catch (Exception failure) when (failure is SocketException or UriFormatException)
        {
            throw new IOException(failure.Message, failure);
        }
    }

    /// <summary>Opens a connection of this agent's own, by any way.</summary>
    internal Task<PathStream> OpenAsync(
        Route route, string address, Traffic traffic, CancellationToken cancellationToken)
    {
        return new PathRace(routes, route, Ways, (way, token) => OpenOwnAsync(route, way, traffic, token))
            .RunAsync(traffic, cancellationToken);

        IEnumerable<Way> Ways() => Ordered(
            route,
            route.NearWays(address).Concat(routes.Offers.WaysTo(route).Take(MaxRelayedWays).Select(one => one.Way)));
    }

    /// <summary>Opens a connection for a link or the log, by one of some ways.</summary>
    internal Task<PathStream> OpenAsync(
        Route route, Func<IEnumerable<Way>> ways, CancellationToken cancellationToken) =>
        new PathRace(routes, route, ways, (way, token) => OpenOwnAsync(route, way, Traffic.Messages, token))
            .RunAsync(Traffic.Messages, cancellationToken);

    /// <summary>Continues another agent's connection along this agent's own path.</summary>
    internal Task<PathStream> ForwardAsync(Route route, HopRequest request, CancellationToken cancellationToken)
    {
        HopRequest next = new(request) { Passed = { routes.Settings.Self } };
        return new PathRace(routes, route, Ways, OpenWayAsync).RunAsync((Traffic)request.Traffic, cancellationToken);

        IEnumerable<Way> Ways() => route.InUse is { } path && !path.Stream.Via.Intersect(next.Passed).Any()
            ? Ordered(route, route.NearWays(null)) : [];

        Task<PathStream> OpenWayAsync(Way way, CancellationToken token) =>
            route.Target == RouteTable.LogName && !way.IsRelayed
                ? DirectAsync(routes.Settings.Options.Dialer, way.Next, token) : RequestAsync(route, way, next, token);
    }

    /// <summary>Opens a hop: a connection to a member on which both have shown their certificates.</summary>
    internal async Task<(PathStream Stream, CertificateVerdict Peer)> DialHopAsync(
        string member, string address, CancellationToken cancellationToken)
    {
        RoutingSettings settings = routes.Settings;
        ServerCertificateValidator validator =
            ServerCertificateValidator.OfMember(settings.Identity.Credentials.Trust, AgentId.Parse(member));
        PathStream plain = await DialAsync(address, cancellationToken);
        try
        {
            SslStream secured = await PeerDialer.SecureAsync(
                plain, "", TlsMiddleware.Hop, settings.Identity.Credentials.Context, validator, cancellationToken);
            return (new PathStream(secured, plain.Way), validator.Result!);
        }
        catch (AuthenticationException refused)
        {
            throw new IOException(validator.Refusal ?? refused.Message, refused);
        }
    }

    // The link has already found that the better kinds of path do not work.
    private static IEnumerable<Way> Ordered(Route route, IEnumerable<Way> ways) => route.InUse is { } path
        ? ways.Where(way => way.Kind >= path.Way.Kind).OrderBy(route.Failures.FailedAt).Prepend(path.Way)
        : ways.OrderBy(route.Failures.FailedAt);

    private Task<PathStream> OpenOwnAsync(Route route, Way way, Traffic traffic, CancellationToken token)
    {
        HopRequest request = new() { Target = route.Target, Traffic = (int)traffic, Passed = { routes.Settings.Self } };
        return way.Kind == PathKind.Direct ? DialAsync(way.Next, token) : RequestAsync(route, way, request, token);
    }

    private async Task<PathStream> DialAsync(string address, CancellationToken cancellationToken) =>
        routes.Settings.IsOwn(address)
            ? throw new IOException("it listens only on its own host, so it must dial this agent or a forwarder")
            : await DirectAsync(routes.Settings.Options.Dialer, address, cancellationToken);

    private async Task<PathStream> RequestAsync(
        Route route, Way way, HopRequest request, CancellationToken cancellationToken)
    {
        Route next = way.IsRelayed ? routes.To(way.Next) : route;
        PathStream hop = await (way.IsRelayed
            ? ReachAsync(next, (Traffic)request.Traffic, cancellationToken) : HopAsync(next, way, cancellationToken));
        try
        {
            await HopFraming.WriteAsync(hop, request, cancellationToken);
            HopReply reply = await HopFraming.ReadAsync(hop, HopReply.Parser, cancellationToken);
            string[] via = way.IsRelayed ? [way.Next, .. reply.Via] : [];
            return reply.Refusal.Length == 0 && PathOffers.IsPath(via)
                ? new PathStream(hop, way) { Via = via, Socket = way.IsRelayed ? null : hop.Socket }
                : throw new IOException($"{next.Target} refuses: {Printable.Of(reply.Refusal, 200)}");
        }
        catch
        {
            await hop.DisposeAsync();
            throw;
        }
    }

    private Task<PathStream> ReachAsync(Route neighbour, Traffic traffic, CancellationToken cancellationToken) =>
        new PathRace(
            routes,
            neighbour,
            () => Ordered(neighbour, neighbour.NearWays(null)).Where(way => !way.IsRelayed),
            (way, token) => HopAsync(neighbour, way, token)).RunAsync(traffic, cancellationToken);

    private async Task<PathStream> HopAsync(Route neighbour, Way way, CancellationToken cancellationToken)
    {
        if (way.Kind == PathKind.Direct)
        {
            return (await DialHopAsync(neighbour.Target, way.Next, cancellationToken)).Stream;
        }

        AcceptedStream called = await routes.Hops.CallBacks.AskAsync(neighbour, cancellationToken);
        return new PathStream(called, way) { Socket = called.Socket };
    }
}
