using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog;
using Swarm.Agent.EventLog.Broker;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Tls;
using Swarm.Protocol.V1;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.Agent.Replication;

/// <summary>
/// The servers that this agent runs: the founder's single broker, a replica of the cluster, both while the log moves
/// from one to the other, or neither.
/// </summary>
internal sealed class LogHosting(
    AgentOptions options,
    PeerIdentity identity,
    ReplicaDirectory directory,
    ITaskSupervisor supervisor,
    ILoggerFactory loggers,
    TimeProvider time) : IAsyncDisposable
{
    private const string NameFile = "log.name";

    private readonly ILogger _log = loggers.CreateLogger<LogHosting>();
    private volatile BrokerProcess? _standalone;
    private volatile ReplicaServer? _replica;

    /// <summary>Taken by whatever copies or replaces the streams, so that only one does at a time.</summary>
    internal SemaphoreSlim Maintenance { get; } = new(1);

    internal BrokerProcess? Standalone { get => _standalone; set => _standalone = value; }

    internal ReplicaServer? Replica => _replica;

    /// <summary>The name of the swarm's log, which a replica needs before it can ask a peer.</summary>
    internal string LogName { get; set; } = "";

    /// <summary>Whether this agent's single broker has handed the log to the cluster, which cannot be undone.</summary>
    internal bool HasMovedLog => File.Exists(MovedFile);

    /// <summary>Whether the log is on the cluster, as far as this agent knows.</summary>
    internal bool IsReplicated => directory.Current.Replicas.Count > 0 || HasMovedLog || Replica?.IsOpen == true;

    /// <summary>The nats-server for this agent's copy. An older one may misread a store that a replica wrote.</summary>
    internal string? Executable => IsReplicated || directory.Current.Survivor is not null
        ? options.Broker.ForReplica().Executable : options.Broker.Executable;

    private SemaphoreSlim Stopping { get; } = new(1);

    // Each recovery makes a new single broker, to which the markers of earlier ones do not apply.
    private string MovedFile => Path.Combine(
        options.State, "broker",
        directory.Current.RecoveredMicros is > 0 and long at ? $"replicated-{at}" : "replicated");

    /// <summary>The name of the log of which this agent has, or had, a replica.</summary>
    internal static string ReadLogName(AgentOptions options) =>
        Path.Combine(options.State, NameFile) is var path && File.Exists(path)
            ? File.ReadAllText(path) : options.Pool.Name;

    internal void SaveLogName() => DurableFile.Replace(Path.Combine(options.State, NameFile), LogName);

    /// <summary>The connection on which this agent may purge; null if it has no copy of the log.</summary>
    internal JetStreamAdmin? AdminOf(JetStreamEventLog log)
    {
        if (Replica is { IsOpen: true } server)
        {
            return server.Admin;
        }

        return Standalone is not null || options.Pool.Url is not null ? new JetStreamAdmin(log.Connection) : null;
    }

    /// <summary>The point of no return of replication. The single broker is never started again.</summary>
    internal void CommitMove() => DurableFile.Replace(MovedFile, "The log is on the replicas; this store is stale.\n");

    /// <summary>The server that this agent is to run; null if it has none, or has lost it.</summary>
    internal Replica? OwnServerIn(ReplicaSet set) => set.Servers().FirstOrDefault(
        server => server.Agent == options.Name && server.SinceMicros != LostReplicaIn(set)?.SinceMicros);

    /// <summary>This agent's replica if the store or the key is gone. Its server must never start again.</summary>
    internal Replica? LostReplicaIn(ReplicaSet set) => set.Replicas.FirstOrDefault(
        replica => replica.Agent == options.Name && (replica.KeyPin != LocalCertificate.PinOf(identity.Credentials)
            || !BrokerFiles.OfReplica(options.State, replica.SinceMicros).HasStore));

    /// <summary>Starts or stops this agent's replica, as the current replica set demands.</summary>
    /// <exception cref="SwarmException">The server cannot be started.</exception>
    internal async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        Replica? wanted = OwnServerIn(directory.Save());
        if (Replica is { } running && running.Self.SinceMicros != wanted?.SinceMicros)
        {
            await StopReplicaAsync(cancellationToken);
            Log.ReplicaRetired(_log, running.Folder);
        }

        if (Replica is null)
        {
            await RemoveRetiredAsync(wanted, cancellationToken);
        }

        if (Replica is not null || wanted is null)
        {
            return;
        }

        if (LogName.Length > 0)
        {
            SaveLogName();
        }

        LogName = ReadLogName(options);
        ReplicaServer server = new(Relocate(wanted), LogName, options, identity.Credentials, directory, loggers, time);
        try
        {
            await server.StartAsync(cancellationToken);
        }
        catch
        {
            await server.Process.StopAsync(evenIfUsed: true, CancellationToken.None);
            await server.DisposeAsync();
            throw;
        }

        _replica = server;
        supervisor.SuperviseUntilCanceled(server.Process.Watching);
    }

    /// <summary>Lets an authenticated agent connect to this agent's servers.</summary>
    internal async Task AdmitAsync(CertificateVerdict caller, CancellationToken cancellationToken)
    {
        foreach (BrokerProcess server in new[] { Standalone, Replica?.Process }.OfType<BrokerProcess>())
        {
            try
            {
                await server.AdmitAsync(caller, cancellationToken);
            }
            catch (ObjectDisposedException)
            {
                // The server was retired meanwhile.
            }
        }
    }

    /// <summary>Why stopping this agent would make the log unavailable to others; null if it would not.</summary>
    internal async Task<string?> GetStopRefusalAsync(JetStreamEventLog log, CancellationToken cancellationToken)
    {
        if (Standalone is { } single)
        {
            return await single.GetStopRefusalAsync(cancellationToken);
        }

        if (Replica is null || await log.DescribeAsync(cancellationToken) is not { } state)
        {
            return null;
        }

        string[] others =
            [.. state.Followers.Where(one => one.IsOnline).Select(one => one.Name).Append(state.Leader)
                .Except([options.Name])];

        // With fewer, the quorum is lost already.
        return others.Length != (state.Followers.Count + 1) / 2 ? null
            : "without this agent's replica the log loses its quorum, and the swarm pauses: start the replicas that "
                + "are down, or pass --with-broker";
    }

    /// <summary>Stops the single broker for good, after <see cref="CommitMove"/>.</summary>
    internal async Task RetireStandaloneAsync(CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _standalone, null) is { } server)
        {
            await server.StopAsync(evenIfUsed: true, cancellationToken);
            await server.DisposeAsync();
        }

        // An earlier process of this agent may have left it running.
        await OrphanedBroker.EndStandaloneAsync(options.State, time, cancellationToken);
    }

    /// <summary>Stops a replica after handing over its leadership, and a single broker unless others use it.</summary>
    internal async Task StopAsync(bool evenIfUsed, CancellationToken cancellationToken)
    {
        await StopReplicaAsync(cancellationToken);
        await (Standalone?.StopAsync(evenIfUsed, cancellationToken) ?? Task.CompletedTask);
    }

    /// <summary>Leaves the servers running, for the next process of this agent to adopt.</summary>
    public async ValueTask DisposeAsync()
    {
        await (Interlocked.Exchange(ref _replica, null)?.DisposeAsync() ?? default);
        await (Standalone?.DisposeAsync() ?? default);
    }

    // An earlier process of this agent may have left a server running. A store that never held the log is deleted.
    private async Task RemoveRetiredAsync(Replica? wanted, CancellationToken cancellationToken)
    {
        string? kept = wanted is null ? null : BrokerFiles.OfReplica(options.State, wanted.SinceMicros).Folder;
        foreach (BrokerFiles files in BrokerFiles.ReplicasIn(options.State).Where(files => files.Folder != kept))
        {
            await OrphanedBroker.EndAsync(files, time, cancellationToken);
            if (Directory.Exists(files.Ports) && !File.Exists(files.OpenMarker))
            {
                Directory.Delete(files.Folder, recursive: true);
            }
        }
    }

    // The other servers accept this one by its key, from any address.
    private Replica Relocate(Replica known)
    {
        Replica own = new(known)
        {
            Endpoint = options.Endpoint,
            ClientPort = options.Broker.ReplicaPort ?? known.ClientPort,
            RoutePort = options.Broker.RoutePort ?? known.RoutePort,
        };
        if (!ReplicaSets.IsWellFormed(own))
        {
            throw new SwarmException(
                ErrorCode.BrokerUnavailable,
                "the replica has an invalid address: check advertise, broker.replicaPort and broker.routePort");
        }

        if (!own.Equals(known))
        {
            own.Moves++;
            directory.Move(own);
            directory.Save();
        }

        return own;
    }

    // A second caller waits, because the server is supervised and restarted until the first one has stopped it.
    private async Task StopReplicaAsync(CancellationToken cancellationToken)
    {
        await Stopping.WaitAsync(cancellationToken);
        try
        {
            if (Interlocked.Exchange(ref _replica, null) is not { } server)
            {
                return;
            }

            // A log that a recovery has retired needs no next leader.
            if (server.Self.SinceMicros > directory.Current.RecoveredMicros)
            {
                await server.StepDownAsync(cancellationToken);
            }

            await server.Process.StopAsync(evenIfUsed: true, cancellationToken);
            await server.DisposeAsync();
        }
        finally
        {
            Stopping.Release();
        }
    }
}
