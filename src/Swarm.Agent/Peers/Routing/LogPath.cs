using System.Net.Sockets;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;

namespace Swarm.Agent.Peers.Routing;

/// <summary>
/// Connects the NATS client to the log: directly, or through members to the server that they use. To move to a better
/// path, it prepares a connection there and closes the old one, upon which the client reconnects.
/// </summary>
/// <param name="routes">The table.</param>
/// <param name="addresses">Lists the log's servers, as <c>host:port</c>.</param>
internal sealed class LogPath(RouteTable routes, Func<IEnumerable<string>> addresses) : IBrokerDialer, IAsyncDisposable
{
    // The client pings at this interval.
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_shortestSilence = 2 * s_interval;
    private static readonly TimeSpan s_stable = TimeSpan.FromMinutes(1);

    private readonly Route _route = routes.To(RouteTable.LogName);
    private readonly TimeProvider _time = routes.Settings.Time;
    private Session? _session;
    private LogConnection? _prepared;

    // The answer to a ping waits behind a large upload, so the silence that is a stall doubles with each quick move.
    private TimeSpan _silence = s_shortestSilence;

    /// <summary>Whether the addresses are those of the lab's local proxy.</summary>
    internal bool IsEmulated { get; init; }

    /// <inheritdoc/>
    public async ValueTask<Socket> ConnectAsync(Uri broker, CancellationToken cancellationToken)
    {
        // A forwarder could read and change what is not encrypted.
        bool isEncrypted = broker.Scheme == "tls";
        string address = $"{broker.Host}:{broker.Port}";
        routes.Offers.Want(_route, this, isEncrypted);
        await EndSessionAsync();
        try
        {
            LogConnection connection = Interlocked.Exchange(ref _prepared, null) ?? await LogConnection.OfAsync(
                await (isEncrypted
                    ? routes.Dialer.OpenAsync(_route, address, Traffic.Messages, cancellationToken)
                    : PathDialer.DirectAsync(routes.Settings.Options.Dialer, address, cancellationToken)),
                cancellationToken);
            Session session = new(connection, new PathInUse(connection.Stream, isEncrypted, null));
            session.Running = RunAsync(session);
            _session = session;
            return connection.Socket;
        }
        catch (IOException failure) when (failure.InnerException is SocketException cause)
        {
            throw cause;
        }
    }

    /// <inheritdoc/>
    public void OnOpened() => _session?.Opened.TrySetResult();

    public async ValueTask DisposeAsync()
    {
        await EndSessionAsync();
        await (Interlocked.Exchange(ref _prepared, null)?.DisposeAsync() ?? default);
    }

    private async Task EndSessionAsync()
    {
        if (Interlocked.Exchange(ref _session, null) is { } session)
        {
            await session.Ending.CancelAsync();
            await session.Running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            session.Ending.Dispose();
        }
    }

    private async Task RunAsync(Session session)
    {
        await using LogConnection connection = session.Connection;
        PathInUse path = session.Path;
        long began = _time.GetTimestamp();
        await session.Opened.Task.WaitAsync(session.Ending.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!session.Opened.Task.IsCompleted)
        {
            // A prompt refusal on a direct path is the broker's own.
            if (path.Way.IsRelayed || _time.GetElapsedTime(began) > PathRace.Hopeless)
            {
                _route.Blame(path.Way, misleads: true);
            }

            return;
        }

        routes.Use(_route, path);
        routes.Offers.Want(_route, this, false);
        Task sampling = SampleAsync(session);
        try
        {
            _prepared = await new PathSearch<LogConnection>(
                routes, _route, path, () => addresses().Select(Way.To), GreetAsync).RunAsync(session.Ending.Token);
            _silence = _route.Age > s_stable || _silence > s_stable ? s_shortestSilence
                : path.Health.IsStalled && path.Way.IsRelayed ? 2 * _silence : _silence;
        }
        finally
        {
            await session.Ending.CancelAsync();
            await sampling.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            routes.End(_route, path);
        }
    }

    private async Task<LogConnection?> GreetAsync(PathStream stream, CancellationToken cancellationToken)
    {
        LogConnection connection = await LogConnection.OfAsync(stream, cancellationToken);
        if (await connection.IsGreetedAsync(routes.Settings.Options.IntroductionLimit, _time, cancellationToken))
        {
            return connection;
        }

        await connection.DisposeAsync();
        cancellationToken.ThrowIfCancellationRequested();
        _route.Blame(stream.Way, misleads: true);
        return null;
    }

    // A busy broker's kernel still acknowledges, which a socket that ends at the broker can tell from a broken path.
    private async Task SampleAsync(Session session)
    {
        PathStream stream = session.Connection.Stream;
        bool seesPath = stream is { Socket: not null, IsProxied: false } && !IsEmulated;
        TcpLossMonitor monitor = new();
        TcpCounts last = default;
        TimeSpan silent = default;
        using PeriodicTimer timer = new(s_interval, _time);
        while (await timer.WaitForNextTickAsync(session.Ending.Token)
            && TcpCounts.Of(session.Connection.Socket) is { } now)
        {
            monitor.Sample(now);
            _route.Count(now.AckedBytes - last.AckedBytes, now.ReceivedBytes - last.ReceivedBytes);
            silent = now.ReceivedBytes > last.ReceivedBytes ? default : silent + s_interval;
            last = now;
            bool isStalled = seesPath ? monitor is { IsRetransmitting: true, IdleSamples: > 1 } : silent > _silence;
            TimeSpan roundTrip = stream.Way.IsRelayed
                ? routes.Offers.WaysTo(_route).FirstOrDefault(one => one.Way == stream.Way).Cost : now.RoundTrip;
            routes.Measure(_route, session.Path, new(roundTrip, isStalled ? silent : default, monitor.IsLossy));
        }
    }

    private sealed record Session(LogConnection Connection, PathInUse Path)
    {
        internal TaskCompletionSource Opened { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal CancellationTokenSource Ending { get; } = new();

        internal Task Running { get; set; } = Task.CompletedTask;
    }
}
