using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using NATS.Client.Core;
using Swarm.Agent.Lines;
using Swarm.Agent.Pool.Connection;

namespace Swarm.Agent.Pool;

/// <summary>Ends a connection to the broker that stands still on a lossy line, so that a fresh one is opened.</summary>
/// <remarks>
/// The broker's TCP doubles its pause with each loss, up to two minutes, and no client can shorten that. A broker that
/// is only busy keeps its connection, and what was asked of it is answered.
/// </remarks>
internal sealed class StallGuard(BrokerConnection connection, ILogger log, TimeProvider time)
{
    // About as long as it takes to connect and read on over such a line.
    private const int StalledLooks = 8;

    // A broker that is reached and answers no ping for 25 s is left too; longer than any question waits.
    private const int FrozenLooks = 50;

    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>The options of a connection that is guarded: pings give the broker something to say.</summary>
    internal static NatsOpts Watch(NatsOpts opts) =>
        opts with { PingInterval = LookInterval, MaxPingOut = FrozenLooks };

    /// <summary>Looks until it is canceled.</summary>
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
