using System.Globalization;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Replication;

/// <summary>
/// Takes a verified backup every <c>pool.backupEvery</c>, and keeps the newest. The files' names are its only state.
/// </summary>
internal sealed class BackupSchedule(
    AgentOptions options, LogBackups backups, TimeProvider time, ILogger<BackupSchedule> logger)
{
    private const string SuffixFormat = "yyyyMMdd'T'HHmmss'Z.tar'";
    private const int QuickRetries = 3;

    private static readonly TimeSpan s_checkInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_retryInterval = TimeSpan.FromMinutes(10);

    private readonly string _folder = options.Pool.BackupFolder ?? Path.Combine(options.State, "backups");
    private readonly string _prefix = $"log-{options.Name}-";

    /// <summary>The newest verified backup; null if there is none, or no schedule.</summary>
    internal Saved? LastSuccess { get; private set; }

    /// <summary>Why the latest attempt failed, with the remedy; null if it succeeded.</summary>
    internal string? Failure
    {
        get => options.Pool is { BackupEvery: not null, Url: null } && !backups.HostsLog
            ? "it has no copy of the log: move pool.backupEvery to an agent that 'swarm pool status' lists" : field;
        private set;
    }

    /// <summary>Runs until canceled, if there is a schedule.</summary>
    internal async Task RunAsync(JetStreamEventLog log, CancellationToken cancellationToken)
    {
        await backups.RemoveScratchAsync(cancellationToken);
        int failures = 0;

        // The first pass takes no backup, since a new swarm has an empty log.
        for (bool isFirst = true; options.Pool.BackupEvery is { } every; isFirst = false)
        {
            try
            {
                DurableFile.CreateFolder(_folder);
                LastSuccess = List().FirstOrDefault();
                if (!isFirst && (LastSuccess is null || time.GetUtcNow() - LastSuccess.Time >= every))
                {
                    await TakeAsync(log, cancellationToken);
                }

                Failure = null;
            }
            catch (Exception e) when (e is SwarmException or IOException or UnauthorizedAccessException)
            {
                Failure = e is SwarmException { InnerException: not UnauthorizedAccessException } ? e.Message
                    : $"'{_folder}' cannot be written ({e.Message}): make it writable, or set pool.backupFolder";
                Log.BackupFailed(logger, Failure);
            }

            // The first failures may be due to an election.
            failures = Failure is null ? 0 : failures + 1;
            TimeSpan pause = failures <= QuickRetries ? s_checkInterval : s_retryInterval;
            await Task.Delay(every < pause ? every : pause, time, cancellationToken);
        }
    }

    private async Task TakeAsync(JetStreamEventLog log, CancellationToken cancellationToken)
    {
        DateTimeOffset now = time.GetUtcNow();
        string path = Path.Combine(_folder, _prefix + now.ToString(SuffixFormat, CultureInfo.InvariantCulture));
        string unverified = Path.Combine(_folder, $".{_prefix}unverified");
        try
        {
            LogBackup backup = await backups.TakeVerifiedAsync(log, unverified, cancellationToken);
            DurableFile.Rename(unverified, path);
            LastSuccess = new Saved(path, now);
            foreach (Saved old in List().Skip(options.Pool.BackupKeep))
            {
                File.Delete(old.Path);
            }

            Log.BackedUp(logger, backup.Streams[0].LastSequence, path);
        }
        finally
        {
            File.Delete(unverified);
        }
    }

    // Newest first. A file that a wrong clock dated in the future must neither delay nor displace new backups.
    private IEnumerable<Saved> List() => Directory.GetFiles(_folder, _prefix + "*")
        .Select(path => DateTimeOffset.TryParseExact(
            Path.GetFileName(path)[_prefix.Length..], SuffixFormat, CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal, out DateTimeOffset taken) ? new Saved(path, taken) : null)
        .OfType<Saved>()
        .Where(saved => saved.Time <= time.GetUtcNow())
        .OrderByDescending(saved => saved.Time);

    /// <summary>A backup file, and when it was taken.</summary>
    internal sealed record Saved(string Path, DateTimeOffset Time);
}
