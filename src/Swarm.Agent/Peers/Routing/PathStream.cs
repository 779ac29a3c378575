using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Peers.Routing;

/// <summary>A connection with the path that it takes. Its route closes it when that path is given up.</summary>
internal sealed class PathStream(Stream inner, Way way) : DuplexStream
{
    private Route? _route;
    private Route? _counted;

    internal Way Way => way;

    /// <summary>The forwarders, nearest first.</summary>
    internal IReadOnlyList<string> Via { get; init; } = [];

    /// <summary>The socket of a path without forwarders.</summary>
    internal Socket? Socket { get; init; }

    /// <summary>Whether <see cref="Socket"/> ends at a proxy, so that its statistics say nothing of the path.</summary>
    internal bool IsProxied { get; init; }

    internal Traffic Traffic { get; private set; }

    /// <summary>The path, as the end of a sentence.</summary>
    internal string Description => way.Kind switch
    {
        PathKind.Direct => "directly",
        PathKind.Reversed => "over connections that it opens",
        _ => $"through {string.Join(", ", Via)}",
    };

    internal bool HasPathOf(PathStream other) => way == other.Way && Via.SequenceEqual(other.Via);

    /// <summary>Puts the connection under a route's control.</summary>
    internal void Attach(Route route, Traffic traffic)
    {
        (_route, Traffic) = (route, traffic);
        route.Add(this);
    }

    /// <summary>Counts its bytes as this agent's own traffic with the route's target.</summary>
    internal PathStream Counted()
    {
        _counted = _route;
        return this;
    }

    /// <inheritdoc/>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            int count = await inner.ReadAsync(buffer, cancellationToken);
            _counted?.Count(0, count);
            return count;
        }
        catch (ObjectDisposedException closed)
        {
            throw Closed(closed);
        }
    }

    /// <inheritdoc/>
    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            await inner.WriteAsync(buffer, cancellationToken);
            _counted?.Count(buffer.Length, 0);
        }
        catch (ObjectDisposedException closed)
        {
            throw Closed(closed);
        }
    }

    protected override void Dispose(bool disposing)
    {
        _route?.Remove(this);
        inner.Dispose();
        base.Dispose(disposing);
    }

    private static IOException Closed(Exception cause) => new("the path of the connection has changed", cause);
}
