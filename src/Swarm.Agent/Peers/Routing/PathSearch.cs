namespace Swarm.Agent.Peers.Routing;

/// <summary>
/// Looks for a better path than the one in use, and connects on it before the old one is given up.
/// </summary>
/// <typeparam name="T">A connection after its handshake.</typeparam>
/// <param name="routes">The table.</param>
/// <param name="route">The target.</param>
/// <param name="path">The path in use.</param>
/// <param name="nearWays">Lists the ways that need no forwarder.</param>
/// <param name="handshake">Proves that the target answers; if not, it closes the stream and returns null.</param>
internal sealed class PathSearch<T>(
    RouteTable routes,
    Route route,
    PathInUse path,
    Func<IEnumerable<Way>> nearWays,
    Func<PathStream, CancellationToken, Task<T?>> handshake)
    where T : class, IAsyncDisposable
{
    // A move interrupts transfers, so a working path is left only for a clear gain, and once it is well measured.
    private const double Gain = 0.7;
    private const int MarginMillis = 10;
    private const int MeasuredSeconds = 10;
    private const int PauseMillis = 250;

    private readonly TimeProvider _time = routes.Settings.Time;
    private int _handshakes;

    /// <summary>Whether a new connection is being introduced, upon which the target closes the old one.</summary>
    internal bool IsMoving => Volatile.Read(ref _handshakes) > 0;

    /// <summary>Returns a connection on a better path, or null once canceled.</summary>
    internal async Task<T?> RunAsync(CancellationToken cancellationToken)
    {
        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<T>[] searches = path.Way.Kind == PathKind.Direct
            ? [DetourAsync(over.Token)] : [ReturnAsync(over.Token), DetourAsync(over.Token)];
        await Task.WhenAny(searches);
        await over.CancelAsync();
        await ((Task)Task.WhenAll(searches)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        T[] found = await Task.WhenAll(searches.Where(one => !one.IsCanceled));
        if (found is [_, var second])
        {
            await second.DisposeAsync();
        }

        return found.FirstOrDefault();
    }

    // A member's new direct link, or the failure of the detour, is a reason to probe at once.
    private async Task<T> ReturnAsync(CancellationToken cancellationToken)
    {
        object? seen = route.CallBacks;
        while (true)
        {
            using (CancellationTokenSource timer = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken))
            {
                Task due = Task.Delay(route.ProbePause, _time, timer.Token);
                await Task.Delay(TimeSpan.FromMilliseconds(PauseMillis), _time, cancellationToken);
                for (Task changed = route.Changed.Next;
                    !due.IsCompleted && !path.Health.IsStalled && (route.CallBacks ?? seen) == seen;
                    changed = route.Changed.Next)
                {
                    await Task.WhenAny(due, changed);
                }

                await timer.CancelAsync();
            }

            seen = route.CallBacks;
            if (await TryAsync(() => nearWays().Where(way => way.Kind < path.Way.Kind), cancellationToken) is { } found)
            {
                return found;
            }
        }
    }

    private async Task<T> DetourAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            Task changed = route.Changed.Next;
            if (!Detours().Any())
            {
                await changed.WaitAsync(cancellationToken);
            }
            else if (await TryAsync(Detours, cancellationToken) is { } found)
            {
                route.Blame(path.Way);
                return found;
            }
            else
            {
                await Task.Delay(TimeSpan.FromMilliseconds(PauseMillis), _time, cancellationToken);
            }
        }
    }

    // The relayed ways that are clearly faster than the path in use is now.
    private IEnumerable<Way> Detours()
    {
        PathHealth health = path.Health;
        TimeSpan bar = health.IsStalled ? health.Stall / PathHealth.TripsToOpen
            : route.IsDoubted ? PathHealth.Penalty
            : path.Way.IsRelayed && route.Age.TotalSeconds > MeasuredSeconds
                ? (Gain * health.RoundTrip) - TimeSpan.FromMilliseconds(MarginMillis)
            : default;
        return bar <= TimeSpan.Zero || !path.TakesForwarded ? [] : routes.Offers.WaysTo(route)
            .Where(one => one.Way != path.Way && one.Cost < bar
                && (health.IsStalled || route.Failures.FailedAt(one.Way) is null))
            .Select(one => one.Way);
    }

    private async Task<T?> TryAsync(Func<IEnumerable<Way>> ways, CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = new(routes.Settings.Options.IntroductionLimit, _time);
        using CancellationTokenSource limit =
            CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        PathStream stream;
        try
        {
            stream = await routes.Dialer.OpenAsync(route, ways, limit.Token);
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }

        if (!ways().Contains(stream.Way))
        {
            // The overdue answer came first, so the target was only busy.
            await stream.DisposeAsync();
            return null;
        }

        Interlocked.Increment(ref _handshakes);
        T? found = await handshake(stream, cancellationToken);
        Interlocked.Add(ref _handshakes, found is null ? -1 : 0);
        return found;
    }
}
