using Google.Protobuf;
using Microsoft.Extensions.Logging;
using NATS.Client.Core;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog;
using Swarm.Agent.Peers.Contracts;
using Swarm.Core.Messages;
using Swarm.Protocol.V1;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.Agent.Replication;

/// <summary>
/// Carries out this agent's part of the replica set in the log (docs/design/log.md). Each pass looks only at
/// that set and at the state folder, so a process that is killed at any step is continued by the next one.
/// </summary>
internal sealed class ReplicationController(
    AgentOptions options,
    PeerIdentity identity,
    ReplicaDirectory directory,
    LogHosting hosting,
    ReplicaOffers offers,
    ReplicaRegistration registration,
    TimeProvider time,
    ILogger<ReplicationController> logger)
{
    private const int MaxCauseLength = 480;

    private static readonly TimeSpan s_busyInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_restInterval = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan s_guardInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_grantTimeout = TimeSpan.FromSeconds(10);

    private readonly ChangeWatchdog _watchdog = new(options, hosting, registration, time);

    // The request for which this process has made an offer, until its server has started.
    private long _unstartedRequest;
    private volatile JetStreamEventLog? _log;
    private ReplicaReport? _report;
    private string _lastFailure = "";

    /// <summary>The log, once this agent has read it to its end. Until then the replica set may be outdated.</summary>
    internal JetStreamEventLog? EventLog { get => _log; set => _log = value; }

    /// <summary>How many issuer grants follow the latest request in the log.</summary>
    internal int GrantCount { get; set; }

    /// <summary>Runs until canceled.</summary>
    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        Task[] loops =
            [ReconcileAsync(cancellationToken), RegisterAsync(cancellationToken), GuardAsync(cancellationToken)];
        Task first = await Task.WhenAny(loops);
        await (first.IsFaulted ? first : Task.WhenAll(loops));
    }

    private async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            Task changed = directory.Changed;
            bool isBusy = true;
            try
            {
                await StepAsync(cancellationToken);
                isBusy = directory.Current.Change is { Problem: "" } || hosting.Replica is { IsOpen: false };
                _lastFailure = "";
            }
            catch (Exception e)
                when (e is SwarmException or NatsException or IOException or UnauthorizedAccessException)
            {
                if (_lastFailure != e.Message && e is not NatsException)
                {
                    Log.ReplicationStepFailed(logger, _lastFailure = e.Message);
                }
            }

            await WaitAsync(changed, isBusy ? s_busyInterval : Timeout.InfiniteTimeSpan, cancellationToken);
        }
    }

    private async Task RegisterAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            Task changed = directory.Changed;
            bool hasServers = directory.Current.Servers().Count > 0;

            // An agent that has lost the log may have missed a change of the replicas.
            bool isDone = await registration.RegisterAsync(all: EventLog?.IsConnected == false, cancellationToken);
            await WaitAsync(
                changed,
                !hasServers ? Timeout.InfiniteTimeSpan
                    : isDone || directory.Current.Change is null ? s_restInterval : s_busyInterval,
                cancellationToken);
        }
    }

    private async Task GuardAsync(CancellationToken cancellationToken)
    {
        MuteReplicaGuard guard = new(time, logger);
        while (true)
        {
            Task changed = directory.Changed;
            IReadOnlyList<Replica> servers = directory.Current.Servers();
            if (hosting.Replica is { } server)
            {
                await guard.CheckAsync(server, [.. servers.Select(ReplicaSets.ServerName)], cancellationToken);
            }

            await WaitAsync(
                changed, servers.Any(one => one.Agent == options.Name) ? s_guardInterval : Timeout.InfiniteTimeSpan,
                cancellationToken);
        }
    }

    private async Task WaitAsync(Task changed, TimeSpan limit, CancellationToken cancellationToken)
    {
        await changed.WaitAsync(limit, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
    }

    private async Task StepAsync(CancellationToken cancellationToken)
    {
        bool isFailing = _report is { Problem.Length: > 0 }
            && _report.RequestMicros == directory.Current.Agreed()?.RequestMicros;
        if (!isFailing)
        {
            await ReconcileServerAsync(cancellationToken);
        }

        ReplicaSet set = directory.Current;
        if (hosting.Replica is { } server)
        {
            await server.Process.RefreshAsync(cancellationToken);
            await OpenAsync(server, set, cancellationToken);
        }

        if (EventLog is not { } log || set.Change is not { Problem: "" } change
            || !change.Agents.Contains(options.Name))
        {
            return;
        }

        bool hasOffered = change.Offers.Any(offer => offer.Agent == options.Name);
        if (!hasOffered)
        {
            _unstartedRequest = change.RequestMicros;
        }

        if (_report?.RequestMicros != change.RequestMicros || (hasOffered && _report.Offer is not null))
        {
            _report = !hasOffered ? await offers.MakeAsync(change.RequestMicros, cancellationToken)
                : set.Agreed() is not null ? await CarryOutAsync(set, log, cancellationToken) : null;
        }

        // Repeated until it is read back; a duplicate has no effect.
        if ((_report ?? await _watchdog.CheckAsync(set, cancellationToken)) is { } report)
        {
            Task changed = directory.Changed;
            await log.AppendAsync(new LogEntry.ReplicaReported(report.ToByteArray()), cancellationToken);
            await WaitAsync(ReferenceEquals(set, directory.Current) ? changed : Task.CompletedTask, s_restInterval,
                cancellationToken);
        }
    }

    // A server that has never run is in no cluster, so its failure can safely end the change.
    private async Task ReconcileServerAsync(CancellationToken cancellationToken)
    {
        try
        {
            await hosting.ReconcileAsync(cancellationToken);
            if (hosting.Replica?.Self.SinceMicros == _unstartedRequest)
            {
                _unstartedRequest = 0;
            }
        }
        catch (Exception e) when (e is SwarmException or IOException or UnauthorizedAccessException
            && directory.Current.Agreed()?.RequestMicros == _unstartedRequest)
        {
            Log.ReplicationStepFailed(logger, e.Message);
            _report = new ReplicaReport
            {
                RequestMicros = _unstartedRequest,
                Problem = $"its server cannot start ({Printable.Of(e.Message, MaxCauseLength)}): correct that and "
                    + "repeat the command, or name another agent",
            };
        }
    }

    private async Task OpenAsync(ReplicaServer server, ReplicaSet set, CancellationToken cancellationToken)
    {
        if (server.IsOpen)
        {
            return;
        }

        if (hosting.HasMovedLog && set.Replicas.Count == 0)
        {
            await hosting.RetireStandaloneAsync(cancellationToken);
            await server.AnnounceOpenAsync(cancellationToken);
        }
        else if (set.Replicas.Count == 0
            && (hosting.Standalone is not null || !await server.IsAnnouncedAsync(cancellationToken)))
        {
            return;
        }

        await server.OpenAsync(cancellationToken);
        Log.ReplicaOpened(logger, server.Self.Url());
    }

    // The outcome if this agent drives the change: the single broker's host moves the log, a new replica joins.
    private async Task<ReplicaReport?> CarryOutAsync(
        ReplicaSet set, JetStreamEventLog log, CancellationToken cancellationToken)
    {
        ReplicaChange change = set.Change;
        bool isFirst = set.Replicas.Count == 0;
        if (hosting.Replica is not { } server
            || (isFirst ? hosting.Standalone is null && !hosting.HasMovedLog : set.Keeps(options.Name)))
        {
            return null;
        }

        await hosting.Maintenance.WaitAsync(cancellationToken);
        try
        {
            ClusterSteps steps = new(server, time);
            if (!isFirst)
            {
                await JoinAsync(steps, server.Self.ServerName(), change, cancellationToken);
            }
            else if (!hosting.HasMovedLog)
            {
                await MoveLogAsync(steps, change, log, cancellationToken);
            }
        }
        catch (Exception e)
            when (e is SwarmException or NatsException or IOException && !(isFirst && hosting.HasMovedLog))
        {
            Log.ReplicationStepFailed(logger, e.Message);
            return new ReplicaReport { RequestMicros = change.RequestMicros, Problem = e.Message };
        }
        finally
        {
            hosting.Maintenance.Release();
        }

        await OpenAsync(server, set, cancellationToken);
        return new ReplicaReport { RequestMicros = change.RequestMicros, Completed = true };
    }

    // The single broker keeps its store, and stays the log until the commit. Until then the cluster is disposable.
    private async Task MoveLogAsync(
        ClusterSteps steps, ReplicaChange change, JetStreamEventLog log, CancellationToken cancellationToken)
    {
        Log.ReplicationStep(logger, "waiting for the cluster");
        long began = time.GetTimestamp();
        await steps.AwaitClusterAsync(change.Agents, cancellationToken);

        // The command appends the issuer grants now, if it has the CA. A paused log would refuse them.
        while (!identity.Credentials.Trust.Bundle.IsThrowaway && GrantCount < change.Agents.Count
            && time.GetElapsedTime(began) < s_grantTimeout)
        {
            await Task.Delay(s_busyInterval, time, cancellationToken);
        }

        try
        {
            Log.ReplicationStep(logger, "pausing the log and taking a backup");
            await log.PauseWritesAsync(cancellationToken);
            LogBackup backup = await LogBackup.CreateAsync(
                Path.Combine(options.State, "broker", "before-replication.tar"), new JetStreamAdmin(log.Connection),
                log.Subjects, identity.Credentials.Trust.Bundle.Swarm, time, cancellationToken);
            Log.ReplicationStep(logger, "copying the log");
            await steps.RestoreAsync(backup, change.Agents, cancellationToken);
            ulong end = await log.EndOfLogAsync(cancellationToken);
            if (end != (ulong)backup.Streams[0].LastSequence
                || directory.Current.Agreed()?.RequestMicros != change.RequestMicros)
            {
                throw new SwarmException(ErrorCode.BrokerUnavailable, "the log changed while it was copied: try again");
            }

            hosting.CommitMove();
            Log.ReplicationStep(logger, "switching to the cluster");
        }
        finally
        {
            if (!hosting.HasMovedLog)
            {
                log.ResumeWrites();
            }
        }
    }

    private async Task JoinAsync(
        ClusterSteps steps, string self, ReplicaChange change, CancellationToken cancellationToken)
    {
        Log.ReplicationStep(logger, "joining the cluster");
        await steps.AwaitClusterAsync([self], cancellationToken);
        await steps.RemoveOthersAsync([.. change.Offers.Select(ReplicaSets.ServerName)], cancellationToken);
        Log.ReplicationStep(logger, "copying the log");
        await steps.AwaitCopiesAsync([self], await steps.EndsAsync(cancellationToken), cancellationToken);
    }
}
