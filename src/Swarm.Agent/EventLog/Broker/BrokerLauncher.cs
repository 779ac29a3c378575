using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Tls;

namespace Swarm.Agent.EventLog.Broker;

/// <summary>
/// Launches the embedded broker: locates the executable, verifies durability, then adopts a running server or starts
/// one on the saved port.
/// </summary>
internal sealed class BrokerLauncher(
    BrokerOptions options, BrokerFiles files, BrokerEndpoint endpoint, ILogger log, TimeProvider time) : IDisposable
{
    // The server's own limit is a share of the space that is free at its start. One that starts on a nearly full disk
    // would go on refusing entries after space is freed.
    private const long UnlimitedStoreBytes = 1L << 50;

    private static readonly TimeSpan ReloadPoll = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan ReloadTimeout = TimeSpan.FromSeconds(5);

    private BrokerExecutable? _executable;
    private BrokerDurability? _planned;
    private long? _defaultStoreBytes;

    /// <summary>Queries the running server.</summary>
    internal BrokerProbe Probe { get; } = new(files, time);

    /// <summary>The cluster settings in the configuration that was written last.</summary>
    internal ClusterConfig? Cluster { get; private set; }

    /// <summary>Whether the store is temporary, so that no write to it has to be synced.</summary>
    internal bool IsTemporary { get; init; }

    private bool SyncsAlways => Executable.SupportsSyncAlways && !IsTemporary;

    private BrokerExecutable Executable => _executable ?? throw new InvalidOperationException("prepare it first");

    private string Url => endpoint.UrlOf(Port);

    private int Port => options.Port ?? files.Port();

    /// <summary>Creates the directory, locates the executable and chooses a durability mechanism.</summary>
    /// <exception cref="SwarmException">A step failed; the message names it and the remedy.</exception>
    internal async Task PrepareAsync(CancellationToken cancellationToken)
    {
        files.Prepare();
        _executable = await BrokerExecutable.FindAsync(options, cancellationToken);

        // Write the port file before the durability check, which syncs the file system.
        files.Port();
        _planned = Plan();
        if (FileSystemKind.Of(files.Folder).MayBeShared)
        {
            SharedStore.Claim(files, Environment.MachineName);
        }
    }

    /// <summary>
    /// Adopts the server that is running with these files. Returns null if there is none or it had to be stopped.
    /// </summary>
    internal async Task<ServerProcess?> TryAdoptAsync(CancellationToken cancellationToken)
    {
        if (ServerProcess.TryAdopt(files) is not { } server)
        {
            return null;
        }

        if (await GetAdoptionRefusalReasonAsync(server, cancellationToken) is not { } reason)
        {
            // A reload cannot change the limit of a server that an earlier release started.
            string config =
                File.Exists(files.Config) ? await File.ReadAllTextAsync(files.Config, cancellationToken) : "";
            _defaultStoreBytes = config.Contains("max_file:", StringComparison.Ordinal) ? UnlimitedStoreBytes : null;
            Log.Adopted(log, server.Pid, Url);
            return server;
        }

        Log.Replaced(log, server.Pid, reason);
        await StopAsync(server, cancellationToken);
        return null;
    }

    /// <summary>Starts a server and waits until it is ready.</summary>
    /// <exception cref="SwarmException">The port is taken, or the server does not come up.</exception>
    internal async Task<ServerProcess> LaunchAsync(
        IReadOnlyList<BrokerUser> users, CancellationToken cancellationToken)
    {
        int port = Port;
        if (!FreePort.IsFree(endpoint.Listen, port))
        {
            string key = endpoint.Cluster is null ? "broker.port" : "broker.replicaPort";
            string remedy = options.Port is null ? $"delete '{Path.Combine(files.Folder, "port")}'" : $"set {key}";
            throw new SwarmException(
                ErrorCode.BrokerUnavailable,
                $"port {port} of {endpoint.Listen}, the broker's saved port, is in use by another "
                + $"process or not permitted: stop that process, or {remedy} to choose a new port");
        }

        files.CleanUp();
        _defaultStoreBytes = UnlimitedStoreBytes;
        WriteConfig(users);
        files.MoveStreams();
        foreach (string stream in new StreamUndo(files.Store).Restore())
        {
            Log.ChangeUndone(log, stream);
        }

        ServerProcess server = ServerProcess.Start(Executable.Path, files);
        await RequireReadyAsync(server, cancellationToken);
        Log.Started(log, Executable.Version, server.Pid, Url);
        return server;
    }

    /// <summary>The connection settings and durability of a running server.</summary>
    /// <exception cref="SwarmException">The server is not durable and data loss is not accepted.</exception>
    internal async Task<BrokerAccess> AccessAsync(ServerProcess server, CancellationToken cancellationToken)
    {
        // Trust the setting that the server reports, not the one in the configuration file.
        BrokerDurability durability =
            !SyncsAlways || await Probe.SyncsAlwaysAsync(server.Pid, cancellationToken)
                ? _planned!
                : AcceptOrRefuse($"nats-server {Executable.Version} does not confirm sync_interval: always");
        return new BrokerAccess(Url, Token: null, durability)
        {
            LocalUrl = endpoint.LocalUrlOf(Port),
            StoreFolder = files.Store,
            Host = endpoint.Owner,
            Secure = BrokerTls.Secure(endpoint.Identity, endpoint.Owner),
        };
    }

    /// <summary>Reloads the user list without disconnecting users that remain authorized.</summary>
    /// <exception cref="SwarmException">The reload timed out.</exception>
    internal async Task ReloadAsync(
        ServerProcess server, IReadOnlyList<BrokerUser> users, CancellationToken cancellationToken)
    {
        string before = await ConfiguredAtAsync(server, otherThan: null, cancellationToken);
        WriteConfig(users);
        server.Reload();
        await ConfiguredAtAsync(server, otherThan: before, cancellationToken);
    }

    internal async Task StopAsync(ServerProcess server, CancellationToken cancellationToken)
    {
        if (!await server.StopAsync(options.StopLimit, time, cancellationToken))
        {
            Log.Killed(log, options.StopLimit.TotalSeconds);
        }

        server.Dispose();
    }

    public void Dispose() => Probe.Dispose();

    private async Task<string> ConfiguredAtAsync(
        ServerProcess server, string? otherThan, CancellationToken cancellationToken)
    {
        using LoadAwareTimeout timeout = new(ReloadTimeout, time, server.Pid);
        while (!server.HasEnded && !timeout.Token.IsCancellationRequested)
        {
            if (await Probe.ConfiguredAtAsync(server.Pid, cancellationToken) is { } at && at != otherThan)
            {
                return at;
            }

            await Task.Delay(ReloadPoll, time, cancellationToken);
        }

        throw new SwarmException(
            ErrorCode.BrokerUnavailable,
            $"the broker did not reload its user list: {files.LastLogLine()} (full log in '{files.LogFile}')");
    }

    private void WriteConfig(IReadOnlyList<BrokerUser> users)
    {
        Cluster = endpoint.Cluster?.Invoke();
        if (Cluster is not null)
        {
            files.WriteClientRoots(
                $"{File.ReadAllText(endpoint.Identity.Folder.RootsFile)}\n{Cluster.Admin.Pem}{Cluster.System.Pem}");
        }

        long? limit = options.MaxStoreBytes ?? _defaultStoreBytes;
        BrokerConfig config = new(endpoint, Port, SyncsAlways, limit, users) { Cluster = Cluster };
        files.WriteConfig(config.Render(files));
    }

    private BrokerDurability Plan()
    {
        if (SharedStore.GetRisk(files.Store) is { } risk)
        {
            // A log that is already there keeps working.
            return options.AcceptDataLoss || Directory.EnumerateFileSystemEntries(files.Store).Any()
                ? BrokerDurability.LossAccepted(risk)
                : throw new SwarmException(
                    ErrorCode.NotDurable, $"this agent would host the swarm's log, but {risk}: {SharedStore.Remedy}");
        }

        string? reason = Executable.SupportsSyncAlways
            ? DurableFolder.GetVolatileReason(files.Store)
            : DurableFolder.Prove(files.Store);
        return reason is not null ? AcceptOrRefuse(reason)
            : Executable.SupportsSyncAlways ? BrokerDurability.SyncAlways(Executable.Version)
            : BrokerDurability.SynchronousStore(files.Store);
    }

    private BrokerDurability AcceptOrRefuse(string reason) =>
        options.AcceptDataLoss
            ? BrokerDurability.LossAccepted(reason)
            : throw new SwarmException(
                ErrorCode.NotDurable,
                $"a power cut could lose acknowledged broker writes ({reason}): keep the state folder on a local "
                + "ext4 file system, run Swarm's install.sh for a newer nats-server, or pass --accept-data-loss");

    private async Task<string?> GetAdoptionRefusalReasonAsync(ServerProcess server, CancellationToken cancellationToken)
    {
        if (!await IsReadyInTimeAsync(server, cancellationToken))
        {
            return "it does not answer";
        }

        if (await Probe.VersionAsync(server.Pid, cancellationToken) is { } running && running < Executable.Version)
        {
            return $"it is nats-server {running}, and {Executable.Version} is installed";
        }

        if (files.HasLegacyLayout)
        {
            return "it stores the log in the agents' account";
        }

        if (endpoint.Cluster is null
            && !await BrokerProbe.AcceptsAsync(endpoint.LocalUrlOf(Port), endpoint.Identity, time, cancellationToken))
        {
            return "it rejects this agent's certificate";
        }

        return !SyncsAlways || await Probe.SyncsAlwaysAsync(server.Pid, cancellationToken)
            ? null
            : "it does not sync every write";
    }

    private async Task RequireReadyAsync(ServerProcess server, CancellationToken cancellationToken)
    {
        bool isReady = false;
        try
        {
            isReady = await IsReadyInTimeAsync(server, cancellationToken);
        }
        finally
        {
            if (!isReady)
            {
                server.Kill();
                server.Dispose();
            }
        }

        if (!isReady)
        {
            throw new SwarmException(
                ErrorCode.BrokerUnavailable,
                $"nats-server did not start: {files.LastLogLine()} (full log in '{files.LogFile}')");
        }
    }

    private async Task<bool> IsReadyInTimeAsync(ServerProcess server, CancellationToken cancellationToken)
    {
        long began = time.GetTimestamp();
        using LoadAwareTimeout timeout = new(options.StartLimit, time, server.Pid);
        while (!server.HasEnded && !timeout.Token.IsCancellationRequested)
        {
            if (await Probe.IsReadyAsync(server.Pid, cancellationToken))
            {
                return true;
            }

            await PollPause.WaitAsync(began, time, cancellationToken);
        }

        return false;
    }
}
