using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog;
using Swarm.Agent.Peers;
using Swarm.Agent.Platform;
using Swarm.Protocol.V1;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.Agent.Replication;

/// <summary>
/// Keeps a backup at the standby until the log is replicated. The standby restores each backup on a temporary
/// server of its own before it replaces the previous one.
/// </summary>
internal sealed class StandbyBackup(
    AgentOptions options,
    ReplicaDirectory directory,
    LogHosting hosting,
    LogBackups backups,
    JetStreamEventLog log,
    GrpcPeerTransport peers,
    TimeProvider time,
    ILogger<StandbyBackup> logger)
{
    // Backups of a large log take at most 5 % of the time.
    private const int PauseFactor = 20;
    private const long SlowestBytesPerSecond = 64 << 10;

    private static readonly TimeSpan s_interval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_minTimeout = TimeSpan.FromMinutes(3);

    private readonly string _path = PathIn(options.State);
    private long _lastSequence;
    private volatile bool _isVerified;

    internal bool IsStandby => directory.Current.Plan?.Standby?.Agent == options.Name;

    /// <summary>
    /// When the backup was begun, which can be long before it arrived; null unless this process has restored it.
    /// </summary>
    internal DateTimeOffset? VerifiedAt => _isVerified && File.Exists(_path) ? File.GetLastWriteTimeUtc(_path) : null;

    /// <summary>Why the latest attempt failed; null if it succeeded.</summary>
    internal string? Failure { get; private set; }

    private Replica? Source =>
        directory.Current is { Change: not { Problem: "" }, Plan: { } plan } && plan.Standby?.Agent == options.Name
            ? plan.Host : null;

    internal static string PathIn(string stateFolder) => Path.Combine(stateFolder, "standby.tar");

    /// <summary>Fetches backups while this agent is the standby, until canceled.</summary>
    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            Task changed = directory.Changed;
            TimeSpan pause = s_interval;
            try
            {
                if (directory.Current.Replicas.Count > 0)
                {
                    File.Delete(_path);
                }
                else if (Source is { } host && await log.DescribeAsync(cancellationToken) is { } state
                    && (state.LastSequence != _lastSequence || VerifiedAt is null))
                {
                    long began = time.GetTimestamp();
                    await FetchAsync(host, state.SizeBytes, cancellationToken);
                    pause = new[] { s_interval, time.GetElapsedTime(began) * PauseFactor }.Max();
                }
                else if (IsStandby && !_isVerified && File.Exists(_path))
                {
                    // An earlier process left it, and may have had another nats-server.
                    await backups.VerifyAsync(_path, cancellationToken);
                    (_isVerified, Failure) = (true, null);
                }
            }
            catch (Exception e) when (e is SwarmException or IOException or UnauthorizedAccessException
                || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
            {
                // A replication that has begun meanwhile ends the backups.
                if (Source is not null && Failure != e.Message)
                {
                    Log.StandbyFailed(logger, Failure = e.Message);
                }
            }

            await Signal.WaitAsync([changed], IsStandby ? pause : Timeout.InfiniteTimeSpan, time, cancellationToken);
        }
    }

    /// <summary>Takes a backup for the standby.</summary>
    /// <exception cref="SwarmException">The caller is not the standby, or the backup failed.</exception>
    internal async IAsyncEnumerable<BackupChunk> ServeAsync(
        AgentId caller, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // The standby may have read the plan before its author.
        Task changed = directory.Changed;
        if (directory.Current.Plan?.Standby?.Agent != caller.Text)
        {
            await Signal.WaitAsync([changed], TimeSpan.FromSeconds(2), time, cancellationToken);
        }

        await using Stream file = directory.Current.Plan?.Standby?.Agent == caller.Text
            ? await backups.TakeAsync(log, cancellationToken)
            : throw new SwarmException(ErrorCode.NotAllowed, $"{caller} is not the standby of the log");
        await foreach (BackupChunk chunk in BackupChunks.ReadAsync(file, cancellationToken))
        {
            yield return chunk;
        }
    }

    private async Task FetchAsync(Replica host, long sizeBytes, CancellationToken cancellationToken)
    {
        string unverified = _path + ".unverified";
        TimeSpan timeout = s_minTimeout + TimeSpan.FromSeconds(sizeBytes / SlowestBytesPerSecond);
        try
        {
            DurableFile.DeleteDrafts(unverified);
            DiskSpaceGuard.RequireRoom(options.State, sizeBytes);
            await DurableFile.ReplaceAsync(
                unverified,
                file => peers.BackupAsync(AgentId.Parse(host.Agent), host.Endpoint, file, timeout, cancellationToken));
            LogBackup backup = await backups.VerifyAsync(unverified, cancellationToken);
            File.SetLastWriteTimeUtc(unverified, backup.Created.UtcDateTime);
            hosting.SaveLogName();
            directory.Save();
            DurableFile.Rename(unverified, _path);
            bool isNews = _lastSequence == 0 || Failure is not null;
            (_lastSequence, _isVerified, Failure) = (backup.Streams[0].LastSequence, true, null);
            if (isNews)
            {
                Log.BackedUp(logger, _lastSequence, _path);
            }
        }
        finally
        {
            File.Delete(unverified);
        }
    }
}
