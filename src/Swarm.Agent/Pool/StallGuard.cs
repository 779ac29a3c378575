using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Lines;
using Swarm.Nats;

namespace Swarm.Agent.Pool;

/// <summary>Ends a connection to the broker that stands still on a lossy line, so that a fresh one is opened.</summary>
/// <remarks>
/// The broker's TCP doubles its pause with each loss, up to two minutes, and no client can shorten that. A broker that
/// is only busy keeps its connection, and what was asked of it is answered.
/// </remarks>
internal sealed class StallGuard(ILogger log, TimeProvider time)
{
    // About as long as it takes to connect and read on over such a line.
    private const int StalledLooks = 8;

    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(500);

    // A broker that is reached and answers no ping for so long is left too; longer than any question waits.
    private static readonly TimeSpan FrozenLimit = TimeSpan.FromSeconds(25);

    private volatile Socket? _newest;

    /// <summary>The options of a connection that is guarded: pings give the broker something to say.</summary>
    internal NatsOpts Watch(NatsOpts opts) => opts with
    {
        PingInterval = LookInterval,
        MaxPingOut = (int)(FrozenLimit / LookInterval),
        ConfigureSocket = socket =>
        {
            SteadySocket.Use(socket);
            _newest = socket;
        },
    };

    /// <summary>Looks until it is canceled.</summary>
    internal async Task RunAsync(NatsConnection connection, CancellationToken cancellationToken)
    {
        LineQuality line = new();
        Socket? watched = null;
        using PeriodicTimer timer = new(LookInterval, time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            if (_newest is not { } socket || connection.ConnectionState != NatsConnectionState.Open)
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
        }
    }
}
