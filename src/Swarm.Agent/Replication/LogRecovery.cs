using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using NATS.Client.Core;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog.Broker;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Identity;
using Swarm.Protocol.V1;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.Agent.Replication;

/// <summary>
/// Turns a stopped agent's copy of the log into a single broker: a replica's store when a majority of the replicas is
/// gone for good, or the standby's backup when the broker's host is (docs/design/log.md).
/// </summary>
public static class LogRecovery
{
    private static readonly TimeSpan s_connectTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Checks what can be checked while the agent runs, and returns the hosts that would be retired.</summary>
    /// <exception cref="SwarmException">The agent has no copy, or the log is not lost.</exception>
    public static async Task<IReadOnlyList<string>> CheckAsync(
        AgentOptions options, TimeProvider time, CancellationToken cancellationToken)
    {
        (_, Replica[] others, BrokerFiles? files) = FindCopy(options, new ReplicaDirectory(options).Current);
        await RequireMinorityAsync(others, files is null, time, cancellationToken);
        return [.. others.Select(server => server.Agent)];
    }

    /// <summary>Checks the copy, and recovers from it. The caller holds the lock of the state folder.</summary>
    /// <param name="options">The survivor's configuration.</param>
    /// <param name="commit">False to check only.</param>
    /// <param name="time">The clock.</param>
    /// <param name="cancellationToken">Ends the recovery, which then has changed nothing.</param>
    /// <returns>The last entry of the copy, and the other replicas.</returns>
    /// <exception cref="SwarmException">The agent has no usable copy, or the log still has a majority.</exception>
    public static async Task<(long LastSequence, DateTimeOffset LastTime, IReadOnlyList<string> Retired)> RunAsync(
        AgentOptions options, bool commit, TimeProvider time, CancellationToken cancellationToken)
    {
        ReplicaDirectory directory = new(options);
        ReplicaSet set = directory.Current;
        (Replica own, Replica[] others, BrokerFiles? files) = FindCopy(options, set);
        await RequireMinorityAsync(others, files is null, time, cancellationToken);
        string source = files?.Folder ?? StandbyBackup.PathIn(options.State);
        try
        {
            await OrphanedBroker.EndAsync(options.State, time, cancellationToken);
            using AgentIdentity identity = AgentIdentity.Load(
                IdentityFolder.OfAgent(options.State), options.Id, OfflineIssuance.Rules, NullLogger.Instance, time);
            await using ScratchBroker scratch = new(
                options, options.Broker.ForReplica().Executable, identity, LogHosting.ReadLogName(options), time);
            (long sequence, DateTimeOffset last) = files is null
                ? await LoadBackupAsync(scratch, source, cancellationToken)
                : await scratch.LoadAsync(files, cancellationToken);
            if (commit)
            {
                await scratch.StopAsync();
                Install(scratch, new BrokerFiles(options.State), own.ClientPort);

                // The commit point: until the set is saved, this agent is a replica and ignores the new store.
                ReplicaSet recovered = set.RecoveredBy(own, time.GetUtcNow().ToUnixTimeMilliseconds() * 1000);
                directory.Adopt(RecoverySignatures.Sign(recovered, identity));
                directory.Save();
            }

            return (sequence, last, [.. others.Select(server => server.Agent)]);
        }
        catch (Exception e) when (e is NatsException or IOException or UnauthorizedAccessException)
        {
            throw new SwarmException(
                ErrorCode.BrokerRefused,
                $"the copy in '{source}' cannot be recovered ({e.Message}): use another replica, or a backup",
                e);
        }
    }

    // The standby has no store, only its backup.
    private static (Replica Own, Replica[] Others, BrokerFiles? Store) FindCopy(AgentOptions options, ReplicaSet set)
    {
        // The copy of a server that is still replacing another may be incomplete.
        IReadOnlyList<Replica> servers = set.Replicas.Count > 0 ? set.Replicas : set.Servers();
        if (servers.FirstOrDefault(server => server.Agent == options.Name) is { } own
            && BrokerFiles.OfReplica(options.State, own.SinceMicros) is var files
            && ReplicaServer.HoldsLog(files, LogHosting.ReadLogName(options)))
        {
            return (own, [.. servers.Where(server => server.Agent != own.Agent)], files);
        }

        return set.Plan is { Host: { } host, Standby: { } standby } && standby.Agent == options.Name
            && File.Exists(StandbyBackup.PathIn(options.State))
            ? (standby, [host], null)
            : throw new SwarmException(
                ErrorCode.BadReference,
                $"agent {options.Name} has no replica of the log in '{options.State}', and no standby's backup: run "
                + "this on the host of a surviving replica or of the standby, with its --name or --config");
    }

    private static async Task<(long Sequence, DateTimeOffset Time)> LoadBackupAsync(
        ScratchBroker scratch, string path, CancellationToken cancellationToken)
    {
        LogBackup backup = await LogBackup.OpenAsync(path, cancellationToken);
        await scratch.LoadAsync(backup, cancellationToken);
        return (backup.Streams[0].LastSequence, backup.Created);
    }

    // Any store of a single broker here is from before the replication. Firewalls admit the replica's port already.
    private static void Install(ScratchBroker scratch, BrokerFiles broker, int port)
    {
        broker.Prepare();
        scratch.MoveStoreTo(broker);
        DurableFile.Replace(Path.Combine(broker.Folder, "port"), $"{port}");
    }

    private static async Task RequireMinorityAsync(
        Replica[] others, bool isStandby, TimeProvider time, CancellationToken cancellationToken)
    {
        string[] running = [.. (await Task.WhenAll(others.Select(NameIfRunningAsync))).OfType<string>()];
        if (running.Length + 1 > (others.Length + 1) / 2)
        {
            throw new SwarmException(
                ErrorCode.BadReference,
                isStandby ? $"the broker on {running[0]} still answers: start its agent, or stop it with --with-broker"
                : $"this replica still has a majority with {string.Join(", ", running)}: start this agent and use "
                    + "'swarm pool replace', which loses nothing, or stop the others first");
        }

        async Task<string?> NameIfRunningAsync(Replica server)
        {
            using TcpClient client = new();
            try
            {
                await client.ConnectAsync(new Uri(server.Url()).IdnHost, server.ClientPort, cancellationToken)
                    .AsTask().WaitAsync(s_connectTimeout, time, cancellationToken);
                return server.Agent;
            }
            catch (Exception e) when (e is SocketException or TimeoutException)
            {
                return null;
            }
        }
    }
}
