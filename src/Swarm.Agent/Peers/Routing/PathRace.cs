using Swarm.Agent.Platform;

namespace Swarm.Agent.Peers.Routing;

/// <summary>
/// Opens one connection by trying ways in order, each with a head start over the next, as Happy Eyeballs (RFC 8305)
/// does with addresses. A firewall that drops packets then costs a moment and not a timeout.
/// </summary>
/// <param name="routes">The table.</param>
/// <param name="route">The target.</param>
/// <param name="ways">Lists the ways, best first; called again whenever the route changes.</param>
/// <param name="open">Opens one way, or throws <see cref="IOException"/>.</param>
internal sealed class PathRace(
    RouteTable routes, Route route, Func<IEnumerable<Way>> ways, Func<Way, CancellationToken, Task<PathStream>> open)
{
    /// <summary>An attempt that is abandoned after this time has failed.</summary>
    internal static readonly TimeSpan Hopeless = TimeSpan.FromSeconds(2);

    private const int MaxAttempts = 8;

    private static readonly TimeSpan s_headStart = TimeSpan.FromMilliseconds(300);

    private readonly TimeProvider _time = routes.Settings.Time;
    private readonly List<Attempt> _attempts = [];

    /// <exception cref="IOException">All ways have failed.</exception>
    internal async Task<PathStream> RunAsync(Traffic traffic, CancellationToken cancellationToken)
    {
        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        PathStream? winner = null;
        try
        {
            winner = await FindAsync(over.Token);
            winner.Attach(route, traffic);
            return winner;
        }
        finally
        {
            routes.Offers.Want(route, this, false);
            await over.CancelAsync();
            foreach (Attempt attempt in _attempts)
            {
                await CloseAsync(attempt, winner);
            }
        }
    }

    private async Task<PathStream> FindAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            Task changed = route.Changed.Next;
            Attempt[] pending = [.. _attempts.Where(one => !one.Opening.IsCompleted)];
            if (_attempts.Find(one => one.Opening.IsCompletedSuccessfully) is { } won)
            {
                return await won.Opening;
            }

            cancellationToken.ThrowIfCancellationRequested();
            Way? next = NextWay();
            TimeSpan wait =
                pending is [.., var newest] ? HeadStartOver(next) - _time.GetElapsedTime(newest.Began) : default;
            if (wait <= TimeSpan.Zero)
            {
                if (next is not null)
                {
                    _attempts.Add(new Attempt(next, route.InUse, _time.GetTimestamp(), open(next, cancellationToken)));
                    continue;
                }

                if (pending.Length == 0)
                {
                    return await (_attempts.MinBy(one => one.Way.Kind)?.Opening
                        ?? throw new IOException("no path leads there"));
                }

                wait = Timeout.InfiniteTimeSpan;
                routes.Offers.Want(route, this, true);
            }

            await Signal.WaitAsync([changed, .. pending.Select(one => one.Opening)], wait, _time, cancellationToken);
        }
    }

    // A way that has failed is tried again when a link has since opened on it.
    private Way? NextWay()
    {
        PathInUse? path = route.InUse;
        bool IsNew(Way way) => !_attempts.Exists(one => one.Way == way && (one.InUse == path || way != path?.Way));
        return _attempts.Count >= MaxAttempts ? null : ways().Where(IsNew).MinBy(Misleads);
    }

    // While the link works, that includes a forwarder that has just failed: it may accept connections and drop them.
    private bool Misleads(Way way) => way != route.InUse?.Way && (route.Failures.Misleads(way)
        || (way.IsRelayed && route.InUse is { Health.IsStalled: false } && route.Failures.FailedAt(way) is not null));

    // A way that misleads would otherwise win every race against a slower one. Each forwarder adds a handshake.
    private TimeSpan HeadStartOver(Way? next) => routes.Load.IsOverloaded || (next is not null && Misleads(next))
        ? routes.Settings.Options.IntroductionLimit / 2
        : ((1 + (route.InUse?.Stream.Via.Count ?? 0)) * s_headStart)
            + (PathHealth.TripsToOpen * (route.InUse?.Health.RoundTrip ?? default));

    // A direct way that is refused costs no time, so it stays the first choice.
    private async Task CloseAsync(Attempt attempt, PathStream? winner)
    {
        try
        {
            if (await attempt.Opening is var stream && stream != winner)
            {
                await stream.DisposeAsync();
            }
        }
        catch (IOException refused) when (attempt.Way.Kind == PathKind.Direct)
        {
            routes.NoteFailure(route, attempt.Way, refused.Message);
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException)
        {
            if (attempt.InUse == route.InUse
                && (failure is IOException || _time.GetElapsedTime(attempt.Began) >= Hopeless))
            {
                routes.NoteFailure(route, attempt.Way, "no answer");
                route.Blame(attempt.Way);
            }
        }
    }

    private sealed record Attempt(Way Way, PathInUse? InUse, long Began, Task<PathStream> Opening);
}
