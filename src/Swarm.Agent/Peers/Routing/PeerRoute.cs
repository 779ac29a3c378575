using Swarm.Agent.Platform;

namespace Swarm.Agent.Peers.Routing;

/// <summary>A member's place in the table, through which the users of its connections report what fails.</summary>
/// <param name="Routes">The table.</param>
/// <param name="Peer">The member.</param>
internal sealed record PeerRoute(RouteTable Routes, AgentId Peer)
{
    // The connections of the previous path fail at the start of a new one, by no fault of that.
    private static readonly TimeSpan s_settling = TimeSpan.FromSeconds(3);

    // Before the timeouts of a connection.
    private static readonly TimeSpan s_overdue = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan s_moveTimeout = TimeSpan.FromSeconds(8);

    internal PathInUse? InUse => Routes.Find(Peer.Text)?.InUse;

    private Route? Relayed => Routes.Find(Peer.Text) is { InUse.Way.IsRelayed: true } route ? route : null;

    /// <summary>Waits until the link has left a path on which a request has failed.</summary>
    /// <returns>False if it does not soon, has no neighbour to turn to, or the member is removed.</returns>
    internal async Task<bool> WhenMovedAsync(PathInUse? failed, CancellationToken cancellationToken)
    {
        TimeProvider time = Routes.Settings.Time;
        long began = time.GetTimestamp();
        if (failed is not null && failed == InUse)
        {
            Routes.Find(Peer.Text)?.Blame(failed.Way);
        }

        for (Task changed = Routes.Changed; Routes.Find(Peer.Text) is { Endpoint: not null } route;)
        {
            PathInUse? path = route.InUse;
            if (path is not null && path != failed)
            {
                return true;
            }

            TimeSpan left = s_moveTimeout - (path is null ? route.Age : time.GetElapsedTime(began));
            if (left <= TimeSpan.Zero || !Routes.Offers.NeighboursBeside(route).Any())
            {
                break;
            }

            await Signal.WaitAsync([changed], left, time, cancellationToken);
            changed = Routes.Changed;
        }

        return false;
    }

    /// <summary>Blames the forwarders of a relayed path unless the result is disposed of soon.</summary>
    internal ITimer? Expect() => Relayed is null ? null : Routes.Settings.Time.CreateTimer(
        _ => Doubt(), null, s_overdue, Timeout.InfiniteTimeSpan);

    /// <summary>Reports that a way gave a connection on which the member did not answer.</summary>
    internal void OnMisled(Way way, string reason)
    {
        Route route = Routes.To(Peer.Text);
        Routes.NoteFailure(route, way, reason);
        route.Blame(way, misleads: true);
    }

    private void Doubt()
    {
        if (Relayed is { InUse.Way: { IsRelayed: true } way } route && route.Age > s_settling)
        {
            route.Blame(way);
        }
    }
}
