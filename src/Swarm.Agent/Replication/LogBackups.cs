using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using NATS.Client.Core;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog;
using Swarm.Agent.EventLog.Broker;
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
    private static readonly TimeSpan s_electionTimeout = TimeSpan.FromSeconds(12);

    // The log as it was before the restore that is in progress. It is put back if that restore does not finish.
    private readonly string _stagedFile = Path.Combine(options.State, "restoring.tar");
    private readonly string _uploadFile = Path.Combine(options.State, "restore-upload.tar");

    internal bool HasUnfinishedRestore => File.Exists(_stagedFile);

    /// <summary>Whether this agent has a copy of the log, even if its server is down.</summary>
    internal bool HostsLog => hosting.Standalone is not null || directory.Current.HasReplica(options.Name)
        || hosting.Replica is not null;

    /// <summary>Where the log is saved before a restore replaces it.</summary>
    internal string SafetyFile { get; } = Path.Combine(options.State, "before-restore.tar");

    private string Swarm => identity.Credentials.Trust.Bundle.Swarm;

    /// <summary>
    /// Takes a backup while the swarm runs, from this replica's own store if the log has no leader. The file is deleted
    /// when the result is disposed.
    /// </summary>
    internal Task<Stream> TakeAsync(JetStreamEventLog log, CancellationToken cancellationToken) =>
        ExclusivelyAsync<Stream>(
        "the backup failed",
        async () =>
        {
            string path = Path.Combine(options.State, "backup.tar");
            JetStreamAdmin admin = AdminOf(log);
            await using ScratchBroker scratch = NewScratch();
            if (hosting.Replica is { IsOpen: true } server && !await HasLeaderAsync(log, cancellationToken))
            {
                await scratch.LoadAsync(
                    BrokerFiles.OfReplica(options.State, server.Self.SinceMicros), cancellationToken);
                admin = scratch.Admin;
            }
            else if (await log.DescribeAsync(cancellationToken) is { } state)
            {
                DiskSpaceGuard.RequireRoom(options.State, 2 * state.SizeBytes);
            }

            await LogBackup.CreateAsync(path, admin, log.Subjects, Swarm, time, cancellationToken);
            FileStream file = File.OpenRead(path);
            File.Delete(path);
            return file;
        },
        cancellationToken);

    /// <summary>Takes a backup, reads it back, and restores it on a temporary server.</summary>
    internal Task<LogBackup> TakeVerifiedAsync(
        JetStreamEventLog log, string path, CancellationToken cancellationToken) => ExclusivelyAsync(
        "the backup failed", () => CreateVerifiedAsync(log, path, cancellationToken), cancellationToken);

    /// <summary>Proves that this agent could recover from a backup, by restoring it as a recovery does.</summary>
    /// <exception cref="SwarmException">It could not.</exception>
    internal Task<LogBackup> VerifyAsync(string path, CancellationToken cancellationToken) => ExclusivelyAsync(
        "the backup cannot be restored here",
        () => RestoreOnScratchAsync(path, options.Broker.ForReplica().Executable, cancellationToken),
        cancellationToken);

    /// <summary>Deletes the temporary server that a killed process may have left.</summary>
    internal async Task RemoveScratchAsync(CancellationToken cancellationToken)
    {
        await hosting.Maintenance.WaitAsync(cancellationToken);
        try
        {
            await ScratchBroker.RemoveAsync(options.State, time);
        }
        finally
        {
            hosting.Maintenance.Release();
        }
    }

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
            await using FileStream upload = LogBackup.CreatePrivately(_uploadFile, FileOptions.DeleteOnClose);
            bool mayDiscard = await receive(upload);
            await upload.FlushAsync(cancellationToken);
            LogBackup backup = await LogBackup.OpenAsync(_uploadFile, cancellationToken);
            Require(backup, log.Subjects, mayDiscard);
            if (hosting.Replica is not null && !await HasLeaderAsync(log, cancellationToken))
            {
                throw new NatsException("the log has no leader; start its replicas, or see 'swarm pool recover'");
            }

            try
            {
                await (hosting.Standalone is null ? Task.CompletedTask : log.PauseWritesAsync(cancellationToken));
                await LogBackup.CreateAsync(_stagedFile, admin, log.Subjects, Swarm, time, cancellationToken);
                backup.MarkRestored(time.GetUtcNow());
                await ReplaceOrUndoAsync(log, backup);
                return backup;
            }
            finally
            {
                if (hosting.Standalone is not null)
                {
                    log.ResumeWrites();
                }
            }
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
            LogBackup copy =
                await LogBackup.CreateAsync(_stagedFile, AdminOf(log), log.Subjects, Swarm, time, cancellationToken);
            await ReplaceAsync(log, copy, CancellationToken.None);
            File.Delete(_stagedFile);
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

    /// <summary>Puts the previous log back if a restore that did not finish has destroyed it.</summary>
    internal async Task UndoRestoreAsync(JetStreamEventLog log, CancellationToken cancellationToken)
    {
        try
        {
            LogBackup previous = await LogBackup.OpenAsync(_stagedFile, cancellationToken);
            JsonNode? info = await new JetStreamAdmin(log.Connection).InfoAsync(log.Subjects.Stream, cancellationToken);

            // A cluster goes on without this agent, so a log that it has may have been in use for long.
            bool isDestroyed = hosting.Standalone is null
                ? info is null && hosting.Replica is { IsOpen: true }
                : info is null || (long)info["state"]!["last_seq"]! < previous.Streams[0].LastSequence;
            if (isDestroyed)
            {
                await ReplaceAsync(log, previous, cancellationToken);
            }

            File.Delete(_uploadFile);
            DurableFile.Rename(_stagedFile, SafetyFile);
        }
        catch (NatsException e)
        {
            throw new SwarmException(
                ErrorCode.BrokerUnavailable, $"the log in '{_stagedFile}' cannot be put back: {e.Message}", e);
        }
    }

    private async Task<LogBackup> CreateVerifiedAsync(
        JetStreamEventLog log, string path, CancellationToken cancellationToken)
    {
        JetStreamAdmin admin = AdminOf(log);
        LogState state = await log.DescribeAsync(cancellationToken)
            ?? throw new NatsException("the log is unavailable; see 'swarm pool status'");
        DiskSpaceGuard.RequireRoom(Path.GetDirectoryName(path)!, 2 * state.SizeBytes);
        await LogBackup.CreateAsync(path, admin, log.Subjects, Swarm, time, cancellationToken);
        return await RestoreOnScratchAsync(path, hosting.Executable, cancellationToken);
    }

    private async Task<LogBackup> RestoreOnScratchAsync(
        string path, string? executable, CancellationToken cancellationToken)
    {
        LogBackup backup = await LogBackup.OpenAsync(path, cancellationToken);
        DiskSpaceGuard.RequireRoom(options.State, 2 * backup.SizeBytes);
        await using ScratchBroker scratch = new(options, executable, identity.Credentials, hosting.LogName, time);
        await scratch.LoadAsync(backup, cancellationToken);
        return backup;
    }

    private async Task ReplaceOrUndoAsync(JetStreamEventLog log, LogBackup backup)
    {
        // If this fails, the log is either intact or put back at the next start.
        await AdminOf(log).DeleteAsync(log.Subjects.Stream, CancellationToken.None);
        try
        {
            await ReplaceAsync(log, backup, CancellationToken.None);
            DurableFile.Rename(_stagedFile, SafetyFile);
        }
        catch (Exception e) when (e is SwarmException or NatsException or IOException)
        {
            string outcome = "the previous log is back in place";
            try
            {
                LogBackup previous = await LogBackup.OpenAsync(_stagedFile, CancellationToken.None);
                await ReplaceAsync(log, previous, CancellationToken.None);
                DurableFile.Rename(_stagedFile, SafetyFile);
            }
            catch (Exception again) when (again is SwarmException or NatsException or IOException)
            {
                outcome = $"if the log is missing, this agent puts back '{_stagedFile}' at its next start";
            }

            throw new SwarmException(
                ErrorCode.BrokerRefused,
                $"the restore failed: {e.Message}; {outcome}; start any agents that have exited",
                e);
        }
    }

    private async Task ReplaceAsync(JetStreamEventLog log, LogBackup backup, CancellationToken cancellationToken)
    {
        Log.Restoring(logger, backup.Created, backup.Streams[0].LastSequence);

        // The backup's replication entries describe the replicas of its time.
        directory.IgnoreEntriesUpTo((backup.Created - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond);
        directory.Save();
        if (hosting.Replica is { IsOpen: true } server)
        {
            await new ClusterSteps(server, time).RestoreAsync(
                backup, [.. directory.Current.Replicas.Select(ReplicaSets.ServerName)], cancellationToken);
        }
        else
        {
            await ReplaceStoreAsync(log, backup, cancellationToken);
        }
    }

    private async Task ReplaceStoreAsync(JetStreamEventLog log, LogBackup backup, CancellationToken cancellationToken)
    {
        BrokerProcess broker = hosting.Standalone ?? throw new NatsException("this agent runs no broker");
        await using (ScratchBroker scratch = NewScratch())
        {
            await scratch.LoadAsync(backup, cancellationToken);
            await scratch.StopAsync();
            await broker.ChangeStoppedAsync(scratch.MoveStoreTo, cancellationToken);
        }

        long began = time.GetTimestamp();
        while (await log.DescribeAsync(cancellationToken) is null)
        {
            if (time.GetElapsedTime(began) > options.Broker.StartLimit)
            {
                throw new NatsException("the broker did not start on the restored log");
            }

            await PollPause.WaitAsync(began, time, cancellationToken);
        }
    }

    private async Task<bool> HasLeaderAsync(JetStreamEventLog log, CancellationToken cancellationToken)
    {
        for (long began = time.GetTimestamp(); time.GetElapsedTime(began) < s_electionTimeout;)
        {
            if (await log.DescribeAsync(cancellationToken) is { } state
                && state.Followers.Count(follower => follower.IsOnline) >= state.Followers.Count / 2)
            {
                return true;
            }

            await Task.Delay(TimeSpan.FromSeconds(1), time, cancellationToken);
        }

        return false;
    }

    private ScratchBroker NewScratch() => new(options, hosting.Executable, identity.Credentials, hosting.LogName, time);

    private void Require(LogBackup backup, LogSubjects subjects, bool mayDiscard)
    {
        string? problem =
            backup.Swarm != Swarm ? "the backup is of a swarm with another CA: restore that CA first"
            : !backup.Streams.Select(stream => stream.Name).SequenceEqual([subjects.Stream, subjects.BlobStream])
                ? $"the backup holds {Printable.Of(backup.Streams[0].Name, 80)}, not {subjects.Stream}: set pool.name"
            : directory.Current.Change is { Problem: "" } ? "the replicas are being changed: wait for that to end"
            : !mayDiscard
                ? $"the backup of {backup.Created:u} is valid, with {backup.Streams[0].LastSequence} entries. "
                    + "Restoring it discards everything that has happened since, suspends a retention "
                    + "and stops every agent: repeat with --force"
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
        catch (NatsNoReplyException silent)
        {
            throw new SwarmException(
                ErrorCode.BrokerRefused,
                $"{failure}: the broker did not reply; check it with 'swarm pool status', and try again",
                silent);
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
