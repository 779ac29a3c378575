using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Replication;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(3200, LogLevel.Information, "replication: {Step}")]
    internal static partial void ReplicationStep(ILogger log, string step);

    [LoggerMessage(3201, LogLevel.Warning, "replication: {Reason}")]
    internal static partial void ReplicationStepFailed(ILogger log, string reason);

    [LoggerMessage(3202, LogLevel.Information, "this agent's replica serves the log at {Url}")]
    internal static partial void ReplicaOpened(ILogger log, string url);

    [LoggerMessage(3203, LogLevel.Information, "this agent is no longer a replica; {Folder} can be deleted")]
    internal static partial void ReplicaRetired(ILogger log, string folder);

    [LoggerMessage(
        3204, LogLevel.Warning, "replacing the log with the backup of {Created:u}, which ends at entry {Last}")]
    internal static partial void Restoring(ILogger log, DateTimeOffset created, long last);

    [LoggerMessage(3205, LogLevel.Information, "this replica may enrol and renew agents until {End:u}")]
    internal static partial void IssuerGrantInstalled(ILogger log, DateTimeOffset? end);

    [LoggerMessage(
        3206, LogLevel.Warning, "the other replicas do not hear this agent's replica (process {Pid}); restarting it")]
    internal static partial void ReplicaMute(ILogger log, int pid);

    [LoggerMessage(
        3207, LogLevel.Warning,
        "the log was recovered from the copy on {Survivor}, so this agent is no longer a replica. {Remedy}")]
    internal static partial void RetiredByRecovery(ILogger log, string survivor, string remedy);

    [LoggerMessage(3208, LogLevel.Information, "three trusted hosts are members: replicating the log to {Agents}")]
    internal static partial void ReplicasChosen(ILogger log, IEnumerable<string> agents);

    [LoggerMessage(3209, LogLevel.Warning, "this standby cannot fetch a backup of the log: {Reason}")]
    internal static partial void StandbyFailed(ILogger log, string reason);

    [LoggerMessage(3220, LogLevel.Information, "the log is backed up to entry {Last} in {File}, which was verified")]
    internal static partial void BackedUp(ILogger log, long last, string file);

    [LoggerMessage(3221, LogLevel.Error, "scheduled backup: {Reason}")]
    internal static partial void BackupFailed(ILogger log, string reason);
}
