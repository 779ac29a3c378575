using System.Net;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using NATS.Client.JetStream;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog;
using Swarm.Agent.EventLog.Broker;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Identity;

namespace Swarm.Agent.Replication;

/// <summary>
/// A temporary single server on loopback, which admits only this agent. It turns a backup into a store, or reads the
/// store of a replica that has no quorum. A state folder has one at a time, and disposal deletes it.
/// </summary>
/// <remarks>
/// It syncs nothing. A single nats-server 2.15 would sync each entry of a backup that it restores, and 2.15.1 then
/// gives the restore up as stalled.
/// </remarks>
internal sealed class ScratchBroker(
    AgentOptions options, string? executable, AgentIdentity identity, string logName, TimeProvider time)
    : IAsyncDisposable
{
    private readonly LogSubjects _subjects = new(logName);
    private BrokerProcess? _process;
    private BrokerConnection? _connection;

    internal BrokerFiles Files { get; } = BrokerFiles.OfScratch(options.State);

    internal JetStreamAdmin Admin => new(_connection ?? throw new InvalidOperationException("load it first"));

    /// <summary>Ends and deletes the temporary server of a state folder, also one that a killed process left.</summary>
    internal static async Task RemoveAsync(string stateFolder, TimeProvider time)
    {
        BrokerFiles files = BrokerFiles.OfScratch(stateFolder);
        if (Directory.Exists(files.Folder))
        {
            await OrphanedBroker.EndAsync(files, time, CancellationToken.None);
            Directory.Delete(files.Folder, recursive: true);
        }
    }

    /// <summary>Restores a backup.</summary>
    internal async Task LoadAsync(LogBackup backup, CancellationToken cancellationToken)
    {
        await RemoveAsync(options.State, time);
        await StartAsync(cancellationToken);
        try
        {
            await backup.RestoreAsync(Admin, 1, cancellationToken);
        }
        catch (NatsJSApiException refused)
        {
            throw new SwarmException(
                ErrorCode.BrokerRefused,
                $"nats-server {_connection!.Client.ServerInfo?.Version} cannot restore the backup ({refused.Message}): "
                + "give this host the version of the host that made it, for example by running install.sh again",
                refused);
        }
    }

    /// <summary>Copies a replica's store, which stays unchanged, and returns its last entry.</summary>
    /// <remarks>
    /// A single server refuses the definition of a replicated stream. So it defines the streams itself, and is
    /// restarted with the replica's message blocks.
    /// </remarks>
    internal async Task<(long Sequence, DateTimeOffset Time)> LoadAsync(
        BrokerFiles replica, CancellationToken cancellationToken)
    {
        await RemoveAsync(options.State, time);
        (string Target, FileInfo[] Blocks)[] streams =
        [
            .. from name in (string[])[_subjects.Stream, _subjects.BlobStream]
               let source = new DirectoryInfo(Path.Combine(replica.FolderOf(name), "msgs"))
               select (Path.Combine(Files.FolderOf(name), "msgs"), source.GetFiles()),
        ];
        DiskSpaceGuard.RequireRoom(options.State, streams.Sum(stream => stream.Blocks.Sum(block => block.Length)));
        LogLocation location = new(await StartAsync(cancellationToken), logName, identity.Agent);
        PoolOptions pool = new() { MaxBytes = ReadMaxBytes(replica) };
        await new LogStreams(_connection!, pool, location, _subjects, NullLogger.Instance)
            .CreateAsync(cancellationToken);
        await StopAsync();
        foreach ((string target, FileInfo[] blocks) in streams)
        {
            Directory.Delete(target, recursive: true);
            Directory.CreateDirectory(target);
            Array.ForEach(blocks, block => block.CopyTo(Path.Combine(target, block.Name)));
        }

        await StartAsync(cancellationToken);
        JsonNode? state = (await Admin.InfoAsync(_subjects.Stream, cancellationToken))?["state"];
        long last = (long?)state?["last_seq"] ?? 0;
        long required = last - Math.Max(((long?)state?["first_seq"] ?? 0) - 1, options.Pool.AcceptGapsUpTo);
        return last > 0 && (long)state!["messages"]! >= required
            ? (last, (DateTimeOffset)state["last_ts"]!)
            : throw new SwarmException(
                ErrorCode.BrokerRefused,
                $"the copy of the log in '{replica.Folder}' is empty or has gaps: use another replica, or a backup");
    }

    /// <summary>Stops the server, and keeps its store until disposal.</summary>
    internal async Task StopAsync()
    {
        await (Interlocked.Exchange(ref _connection, null)?.DisposeAsync() ?? default);
        await using BrokerProcess? process = Interlocked.Exchange(ref _process, null);
        await (process?.StopAsync(evenIfUsed: true, CancellationToken.None) ?? Task.CompletedTask);
    }

    /// <summary>Durably replaces the store of a single broker with this one. Both servers must be stopped.</summary>
    internal void MoveStoreTo(BrokerFiles broker)
    {
        foreach (string path in Directory.GetFileSystemEntries(Files.Store, "*", SearchOption.AllDirectories))
        {
            Sync(path);
        }

        Sync(Files.Store);
        Directory.Delete(broker.Store, recursive: true);
        Directory.Move(Files.Store, broker.Store);
        Sync(broker.Folder);

        static void Sync(string path)
        {
            using OpenInode inode = new(path);
            inode.Sync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        await RemoveAsync(options.State, time);
    }

    private long? ReadMaxBytes(BrokerFiles replica) =>
        (long?)replica.ReadDefinition(_subjects.Stream)?["max_bytes"] is > 0 and long limit ? limit : null;

    private async Task<BrokerAccess> StartAsync(CancellationToken cancellationToken)
    {
        _process = new BrokerProcess(
            options.Broker with { Executable = executable, Port = null, AcceptDataLoss = true },
            Files,
            new BrokerEndpoint(identity, IPAddress.Loopback, "127.0.0.1", logName),
            NullLogger<BrokerProcess>.Instance,
            time,
            isTemporary: true);
        BrokerAccess access = await _process.StartAsync(cancellationToken);
        _connection = new BrokerConnection(access, identity.Agent, NullLogger.Instance, time);
        await _connection.ConnectAsync(cancellationToken);
        return access;
    }
}
