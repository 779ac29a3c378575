using Microsoft.Extensions.Logging;
using NATS.Client.Core;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Replication;

/// <summary>Takes and restores backups on an agent that runs the single broker or a replica.</summary>
internal sealed class LogBackups(
    AgentOptions options, PeerIdentity identity, ReplicaDirectory directory, LogHosting hosting, TimeProvider time,
    ILogger<LogBackups> logger)
{
    // The agent trims the log by itself, which must not fail a command that happens to come at that moment.
    private static readonly TimeSpan s_maxWait = TimeSpan.FromSeconds(30);

    // While this file exists, the log is being replaced by it. The next process of this agent finishes the restore.
    private readonly string _stagedFile = Path.Combine(options.State, "restoring.tar");

    internal bool HasUnfinishedRestore => File.Exists(_stagedFile);

    /// <summary>Where the log is saved before a restore replaces it.</summary>
    internal string SafetyFile { get; } = Path.Combine(options.State, "before-restore.tar");

    private string Swarm => identity.Credentials.Trust.Bundle.Swarm;

    /// <summary>Takes a backup while the swarm runs. The file is deleted when the result is disposed.</summary>
    internal Task<Stream> TakeAsync(JetStreamEventLog log, CancellationToken cancellationToken) =>
        ExclusivelyAsync<Stream>(
        "the backup failed",
        async () =>
        {
            string path = Path.Combine(options.State, "backup.tar");
            await LogBackup.CreateAsync(path, AdminOf(log), log.Subjects, Swarm, time, cancellationToken);
            FileStream file = File.OpenRead(path);
            File.Delete(path);
            return file;
        },
        cancellationToken);

    /// <summary>Replaces the log with a backup, after saving the current one.</summary>
    /// <param name="log">The current log.</param>
    /// <param name="receive">Writes the backup, and returns whether newer entries may be discarded.</param>
    /// <param name="cancellationToken">Ends the upload. Once the log is being replaced, it is ignored.</param>
    internal Task<LogBackup> RestoreAsync(
        JetStreamEventLog log, Func<Stream, Task<bool>> receive, CancellationToken cancellationToken) =>
            ExclusivelyAsync(
        "the restore failed",
        async () =>
        {
            JetStreamAdmin admin = AdminOf(log);
            DurableFile.DeleteDrafts(_stagedFile);
            await DurableFile.ReplaceAsync(_stagedFile, async upload =>
            {
                bool mayDiscard = await receive(upload);
                await upload.FlushAsync(cancellationToken);
                Require(await LogBackup.OpenAsync(upload.Name, cancellationToken), log.Subjects, mayDiscard);
                await LogBackup.CreateAsync(SafetyFile, admin, log.Subjects, Swarm, time, cancellationToken);
            });
            return await FinishRestoreAsync(log, CancellationToken.None);
        },
        cancellationToken);

    /// <summary>
    /// Lets the single broker's log be trimmed, if it was made with purging denied. Only a restore lifts that flag, and
    /// an interrupted one is finished at the next start.
    /// </summary>
    internal async Task AllowPurgeAsync(JetStreamEventLog log, CancellationToken cancellationToken)
    {
        if (hosting.Standalone is null || await log.AllowsPurgeAsync(cancellationToken))
        {
            return;
        }

        try
        {
            await log.PauseWritesAsync(cancellationToken);
            await LogBackup.CreateAsync(_stagedFile, AdminOf(log), log.Subjects, Swarm, time, cancellationToken);
            await FinishRestoreAsync(log, CancellationToken.None);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new SwarmException(
                ErrorCode.BrokerRefused,
                $"the log cannot be prepared for trimming ({e.Message}): make room for a copy of it in "
                + $"{options.State}, or remove pool.retention",
                e);
        }

        log.ResumeWrites();
    }

    /// <summary>Replaces the streams with the staged backup.</summary>
    internal async Task<LogBackup> FinishRestoreAsync(JetStreamEventLog log, CancellationToken cancellationToken)
    {
        LogBackup backup = await LogBackup.OpenAsync(_stagedFile, cancellationToken);
        Log.Restoring(logger, backup.Created, backup.Streams[0].LastSequence);

        // The backup's replication entries describe the replicas of its time.
        directory.IgnoreEntriesUpTo((backup.Created - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond);
        directory.Save();
        if (hosting.Replica is { IsOpen: true } server)
        {
            await new ClusterSteps(server, time).RestoreAsync(
                backup, [.. directory.Current.Replicas.Select(replica => replica.Agent)], cancellationToken);
        }
        else
        {
            await backup.RestoreAsync(new JetStreamAdmin(log.Connection), 1, cancellationToken);
        }

        File.Delete(_stagedFile);
        return backup;
    }

    private void Require(LogBackup backup, LogSubjects subjects, bool mayDiscard)
    {
        string? problem =
            backup.Swarm != Swarm ? "the backup is of a swarm with another CA: restore that CA first"
            : !backup.Streams.Select(stream => stream.Name).SequenceEqual([subjects.Stream, subjects.BlobStream])
                ? $"the backup holds {Printable.Of(backup.Streams[0].Name, 80)}, not {subjects.Stream}: set pool.name"
            : directory.Current.Change is { Problem: "" } ? "the replicas are being changed: wait for that to end"
            : !mayDiscard
                ? $"the backup of {backup.Created:u} is valid, with {backup.Streams[0].LastSequence} entries. "
                    + "Restoring "
                    + "it discards everything that has happened since and stops every agent: repeat with --force"
            : null;
        if (problem is not null)
        {
            throw new SwarmException(ErrorCode.BadReference, problem);
        }
    }

    private JetStreamAdmin AdminOf(JetStreamEventLog log) =>
        hosting.Replica is { IsOpen: true } server ? server.Admin
        : hosting.Standalone is not null ? new JetStreamAdmin(log.Connection)
        : throw new SwarmException(
            ErrorCode.BadReference,
            options.Pool.Url is null
                ? $"agent {options.Name} has no copy of the log: name one that 'swarm pool status' lists with --agent"
                : "the log is on an external broker: use that broker's own tools, such as 'nats stream backup'");

    private async Task<T> ExclusivelyAsync<T>(string failure, Func<Task<T>> work, CancellationToken cancellationToken)
    {
        if (!await hosting.Maintenance.WaitAsync(s_maxWait, cancellationToken))
        {
            throw new SwarmException(
                ErrorCode.BrokerRefused, "a backup, restore, replication or trim is running: try again later");
        }

        try
        {
            return await work();
        }
        catch (Exception e) when (e is NatsException or IOException or UnauthorizedAccessException)
        {
            throw new SwarmException(ErrorCode.BrokerRefused, $"{failure}: {e.Message}", e);
        }
        finally
        {
            hosting.Maintenance.Release();
        }
    }
}
