using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Certificates;

namespace Swarm.Agent.EventLog.Broker;

/// <summary>
/// Supervises the embedded nats-server and maintains its user list. The server survives an agent crash and is adopted
/// by the restarted agent; a crashed server is restarted within a second.
/// </summary>
internal sealed class BrokerProcess : IAsyncDisposable
{
    private const int MaxBackoffTicks = 12;
    private const int MaxFailedProbes = 3;
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan CountInterval = TimeSpan.FromMinutes(1);

    private readonly bool _isTemporary;
    private readonly BrokerOptions _options;
    private readonly BrokerFiles _files;
    private readonly BrokerLauncher _launcher;
    private readonly BrokerEndpoint _endpoint;
    private readonly BrokerUsers _users;
    private readonly SemaphoreSlim _reloadLock = new(1);
    private readonly ILogger _log;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _stopping = new();

    private volatile ServerProcess? _server;
    private LogReserve? _reserve;
    private Task _watching = Task.CompletedTask;
    private (long Trust, Digest Certificate, int Users, long Admitted) _loaded;
    private long _admitted;

    // Whether the running server has loaded the latest configuration.
    private volatile bool _isConfigCurrent;
    private long _lastProbe;
    private long _lastCount;
    private int _failedProbes;
    private bool _disposed;

    internal BrokerProcess(
        BrokerOptions options, string stateFolder, BrokerEndpoint endpoint, ILogger<BrokerProcess> log,
        TimeProvider time)
        : this(options, new BrokerFiles(stateFolder), endpoint, log, time)
    {
    }

    internal BrokerProcess(
        BrokerOptions options, BrokerFiles files, BrokerEndpoint endpoint, ILogger<BrokerProcess> log,
        TimeProvider time, bool isTemporary = false)
    {
        _isTemporary = isTemporary;
        _options = options;
        _files = files;
        _endpoint = endpoint;
        _users = new BrokerUsers(_files.Users, endpoint.Identity.Trust);
        _log = log;
        _time = time;
        _launcher = new BrokerLauncher(options, _files, endpoint, log, time) { IsTemporary = isTemporary };
    }

    /// <summary>The connection settings; null until the broker has started.</summary>
    internal BrokerAccess? Access { get; private set; }

    /// <summary>The server's process id, or null when none runs.</summary>
    internal int? Pid => _server is { HasEnded: false } server ? server.Pid : null;

    /// <summary>Whether the server has the current user list. If not, it is reloaded as soon as possible.</summary>
    internal bool IsConfigCurrent => _isConfigCurrent;

    /// <summary>The supervision loop. It ends before the broker is stopped only because of a bug.</summary>
    internal Task Watching => _watching;

    /// <summary>With less free space the server is stopped, until twice as much is free. 0 for never.</summary>
    internal long FloorBytes { get; init; }

    /// <summary>Whether the server is stopped because of <see cref="FloorBytes"/>.</summary>
    internal bool IsOutOfSpace { get; private set; }

    /// <summary>The number of restarts.</summary>
    internal int Restarts { get; private set; }

    /// <summary>Starts or adopts the broker and begins supervising it.</summary>
    /// <exception cref="SwarmException">
    /// nats-server is missing, the directory is not writable, the port is in use, or writes cannot be made durable.
    /// </exception>
    internal async Task<BrokerAccess> StartAsync(CancellationToken cancellationToken)
    {
        await _launcher.PrepareAsync(cancellationToken);
        _users.Load();
        ServerProcess server = await TryTakeOverAsync(cancellationToken)
            ?? await _launcher.LaunchAsync(SnapshotUsers(), cancellationToken);
        try
        {
            Access = await _launcher.AccessAsync(server, cancellationToken);
        }
        catch (SwarmException)
        {
            await _launcher.StopAsync(server, cancellationToken);
            throw;
        }

        _server = server;
        _reserve ??= _isTemporary ? null : new LogReserve(_files.Folder);
        _isConfigCurrent = true;
        LogDurability(Access.Durability);
        _watching = WatchAsync(_stopping.Token);
        return Access;
    }

    /// <summary>Authorizes an agent whose certificate was validated, and returns when the agent can connect.</summary>
    /// <exception cref="SwarmException">There are too many users, or the reload timed out.</exception>
    internal async Task AdmitAsync(CertificateVerdict verdict, CancellationToken cancellationToken)
    {
        if (_users.Admit(verdict))
        {
            Interlocked.Increment(ref _admitted);
        }

        // A caller that timed out and retries is already listed, but the server may not have been reloaded.
        long needed = Interlocked.Read(ref _admitted);
        await _reloadLock.WaitAsync(cancellationToken);
        try
        {
            // A reload stalls the server, so one reload covers all waiting callers.
            if ((needed > _loaded.Admitted || !_isConfigCurrent) && _server is { HasEnded: false } server)
            {
                await ReloadAsync(server, cancellationToken);
            }
        }
        finally
        {
            _reloadLock.Release();
        }
    }

    /// <summary>
    /// The names of the other connected clients; a placeholder if the server runs but does not respond.
    /// </summary>
    internal async Task<IReadOnlyList<string>> OtherUsersAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<string> clients = _server is { HasEnded: false } server
            ? await _launcher.Probe.ClientsAsync(server.Pid, cancellationToken) ?? ["an unknown set of clients"]
            : [];
        return [.. clients.Where(name => name != _endpoint.Owner.Text)];
    }

    /// <summary>
    /// Reloads the server now if its configuration is outdated. A failure is retried in the background.
    /// </summary>
    internal Task RefreshAsync(CancellationToken cancellationToken) =>
        _server is { HasEnded: false } server ? FollowTrustAsync(server, cancellationToken) : Task.CompletedTask;

    /// <summary>Stops the server for a change of its files, and then lets it be restarted.</summary>
    internal async Task ChangeStoppedAsync(Action<BrokerFiles> change, CancellationToken cancellationToken)
    {
        await _reloadLock.WaitAsync(cancellationToken);
        try
        {
            if (Interlocked.Exchange(ref _server, null) is { } server)
            {
                await _launcher.StopAsync(server, cancellationToken);
            }

            change(_files);
        }
        finally
        {
            _reloadLock.Release();
        }
    }

    /// <summary>Kills the server if it still is this process. It is restarted like a crashed one.</summary>
    internal void Kill(int pid)
    {
        if (_server is { } server && server.Pid == pid)
        {
            server.Kill();
        }
    }

    /// <summary>The reason not to stop the broker while other clients use it; null if there are none.</summary>
    internal async Task<string?> GetStopRefusalAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<string> users = await OtherUsersAsync(cancellationToken);
        return users.Count == 0
            ? null
            : $"this agent runs the broker of {string.Join(", ", users)}: "
                + "stop them first, or pass --with-broker";
    }

    /// <summary>
    /// Stops the broker. If other clients use it and <paramref name="evenIfUsed"/> is false, it is left running for a
    /// restarted agent of the same name to adopt.
    /// </summary>
    internal async Task StopAsync(bool evenIfUsed, CancellationToken cancellationToken)
    {
        await StopWatchingAsync();
        if (_server is not { } server)
        {
            return;
        }

        IReadOnlyList<string> users = evenIfUsed ? [] : await OtherUsersAsync(cancellationToken);
        if (users.Count > 0)
        {
            Log.LeftRunning(_log, string.Join(", ", users));
            server.Dispose();
        }
        else
        {
            await _launcher.StopAsync(server, cancellationToken);
            Log.Stopped(_log);
        }

        _server = null;
    }

    /// <summary>Stops supervising the broker and leaves it running.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_disposed)
        {
            return;
        }

        await StopWatchingAsync();
        _disposed = true;
        _server?.Dispose();
        _server = null;
        _reserve?.Dispose();
        _launcher.Dispose();
        _reloadLock.Dispose();
        _stopping.Dispose();
    }

    // Some settings, such as a smaller store, cannot be reloaded and need a new server.
    private async Task<ServerProcess?> TryTakeOverAsync(CancellationToken cancellationToken)
    {
        if (await _launcher.TryAdoptAsync(cancellationToken) is not { } server)
        {
            return null;
        }

        try
        {
            await _launcher.ReloadAsync(server, SnapshotUsers(), cancellationToken);
            return server;
        }
        catch (SwarmException refused)
        {
            Log.Replaced(_log, server.Pid, refused.Message);
            await _launcher.StopAsync(server, cancellationToken);
            return null;
        }
    }

    private async Task WatchAsync(CancellationToken cancellationToken)
    {
        _lastProbe = _lastCount = _time.GetTimestamp();
        using PeriodicTimer timer = new(_options.WatchInterval, _time);
        int backoffTicks = 0;
        int waitTicks = 0;
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            CheckSpace();
            if (IsOutOfSpace)
            {
                // An orderly stop would rewrite state files, which a full disk truncates.
                _server?.Kill();
            }
            else if (_server is { HasEnded: false } server)
            {
                _files.RotateLog();
                await ProbeAsync(server, cancellationToken);
                await FollowTrustAsync(server, cancellationToken);
            }
            else if (waitTicks-- <= 0)
            {
                bool started = await TryRestartAsync(cancellationToken);
                backoffTicks = started ? 0 : Math.Min((backoffTicks * 2) + 1, MaxBackoffTicks);
                waitTicks = backoffTicks;
            }
        }
    }

    private void CheckSpace()
    {
        try
        {
            long freeBytes = FloorBytes == 0 ? 0 : LogReserve.ProvideFor(_files.Folder);
            if (!IsOutOfSpace && freeBytes < FloorBytes)
            {
                IsOutOfSpace = true;
                Log.OutOfSpace(_log, _files.Folder, (2 * FloorBytes) >> 20);
            }
            else if (freeBytes >= 2 * FloorBytes)
            {
                IsOutOfSpace = false;
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The server itself reports a disk that has failed.
        }
    }

    // After a write to a full disk the process stays alive, but only a restart helps.
    private async Task ProbeAsync(ServerProcess server, CancellationToken cancellationToken)
    {
        if (_time.GetElapsedTime(_lastProbe) < ProbeInterval)
        {
            return;
        }

        BrokerProbe probe = _launcher.Probe;
        bool isSound = await probe.IsResponsiveAsync(server.Pid, cancellationToken);
        if (isSound && !_isTemporary)
        {
            isSound = _endpoint.Cluster is null
                ? !await probe.ReportsFaultAsync(server.Pid, cancellationToken)
                : !await probe.HasAbandonedStreamAsync(server.Pid, cancellationToken);
        }

        _failedProbes = isSound ? 0 : _failedProbes + 1;
        _lastProbe = _time.GetTimestamp();
        if (_failedProbes >= MaxFailedProbes)
        {
            _failedProbes = 0;
            Log.Stuck(_log, server.Pid);
            server.Kill();
        }
    }

    // Reloads the server to drop users that are no longer trusted and to present a renewed certificate.
    private async Task FollowTrustAsync(ServerProcess server, CancellationToken cancellationToken)
    {
        bool isDue = _time.GetElapsedTime(_lastCount) >= CountInterval;
        _lastCount = isDue ? _time.GetTimestamp() : _lastCount;
        bool wasCurrent = _isConfigCurrent;
        if (IsUpToDate(isDue))
        {
            return;
        }

        await _reloadLock.WaitAsync(cancellationToken);
        try
        {
            // A concurrent admission may have reloaded it already.
            if (server == _server && !IsUpToDate(isDue))
            {
                await ReloadAsync(server, cancellationToken);
            }
        }
        catch (SwarmException e) when (wasCurrent)
        {
            Log.UsersNotChanged(_log, e.Message);
        }
        catch (SwarmException)
        {
            // Already logged; the next check retries.
        }
        finally
        {
            _reloadLock.Release();
        }
    }

    private bool IsUpToDate(bool recountUsers) =>
        _isConfigCurrent
        && _launcher.Cluster == _endpoint.Cluster?.Invoke()
        && _loaded.Trust == _endpoint.Identity.Trust.Bundle.Version
        && _loaded.Certificate == _endpoint.Identity.Fingerprint
        && !(recountUsers && _users.ValidUsers().Count != _loaded.Users);

    private async Task ReloadAsync(ServerProcess server, CancellationToken cancellationToken)
    {
        _isConfigCurrent = false;
        await _launcher.ReloadAsync(server, SnapshotUsers(), cancellationToken);
        _isConfigCurrent = true;
    }

    private IReadOnlyList<BrokerUser> SnapshotUsers()
    {
        // Always register the current certificate, because the previous one will expire.
        _users.Admit(_endpoint.Identity.Verdict);
        long admitted = Interlocked.Read(ref _admitted);
        IReadOnlyList<BrokerUser> users = _users.ValidUsers();
        _loaded = (_endpoint.Identity.Trust.Bundle.Version, _endpoint.Identity.Fingerprint, users.Count, admitted);
        Log.UsersChanged(_log, users.Count);
        return users;
    }

    private async Task<bool> TryRestartAsync(CancellationToken cancellationToken)
    {
        if (_server is { } dead)
        {
            Log.Died(_log, dead.Pid, _files.LastLogLine());
            dead.Dispose();
            _server = null;
        }

        // Concurrent admissions wait for the lock and then reload the new server.
        await _reloadLock.WaitAsync(cancellationToken);
        try
        {
            _server = await _launcher.LaunchAsync(SnapshotUsers(), cancellationToken);
            _isConfigCurrent = true;
            Restarts++;
            return true;
        }
        catch (Exception e) when (e is SwarmException or IOException or UnauthorizedAccessException)
        {
            Log.RestartFailed(_log, e.Message);
            return false;
        }
        finally
        {
            _reloadLock.Release();
        }
    }

    private async Task StopWatchingAsync()
    {
        if (!_disposed)
        {
            await _stopping.CancelAsync();
            await _watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void LogDurability(BrokerDurability durability)
    {
        if (durability.Kind == BrokerDurabilityKind.Proven)
        {
            Log.Durable(_log, durability.Text);
        }
        else
        {
            Log.NotDurable(_log, durability.Text);
        }
    }
}
