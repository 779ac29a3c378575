using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using NATS.Client.Core;
using Swarm.Agent.Lines;
using Swarm.Agent.Pool.Connection;

namespace Swarm.Agent.Pool;

/// <summary>
/// Closes a broker connection that has stalled on a lossy network path, so that the client reconnects.
/// </summary>
/// <remarks>
/// The broker's TCP stack doubles its retransmission timeout with each loss, up to two minutes, and the client cannot
/// shorten it. A broker that is merely busy keeps its connection, so pending requests are still answered.
/// </remarks>
internal sealed class StallGuard(BrokerConnection connection, ILogger log, TimeProvider time)
{
    // Roughly the time it takes to reconnect and resume reading over such a path.
    private const int StalledLooks = 8;

    // Also disconnect from a reachable broker that answers no ping for 25 s, which exceeds every request timeout.
    private const int FrozenLooks = 50;

    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Enables frequent pings, so that a healthy connection always has incoming traffic.</summary>
    internal static NatsOpts Watch(NatsOpts opts) =>
        opts with { PingInterval = LookInterval, MaxPingOut = FrozenLooks };

    /// <summary>Monitors the connection until canceled.</summary>
    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        LineQuality line = new();
        Socket? watched = null;
        using PeriodicTimer timer = new(LookInterval, time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            if (connection.Socket is not { } socket || !connection.IsOpen)
            {
                continue;
            }

            if (socket != watched)
            {
                watched = socket;
                line.Begin();
            }

            line.Look(TcpCounts.Of(socket));
            if (line is { IsLossy: true, StillLooks: >= StalledLooks })
            {
                Log.Stalled(log, (line.StillLooks * LookInterval).TotalSeconds);
                socket.Dispose();
            }
            else if (line.StillLooks >= FrozenLooks)
            {
                // The client counts unanswered pings too, but it cannot send any while its write buffer is full.
                socket.Dispose();
            }
        }
    }
}
