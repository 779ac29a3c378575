using Swarm.Agent.Configuration;
using Swarm.Agent.Control.Administration;
using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Control.Data;
using Swarm.Agent.Control.Receipts;
using Swarm.Agent.Copies;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Peers.Routing;
using Swarm.Agent.Platform;
using Swarm.Agent.Replication;
using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Administration;
using Swarm.Agent.Staging;
using Swarm.Agent.Triggers;
using Swarm.Core.State.Triggers;
using static Swarm.Protocol.HealthFindings;
using HealthFinding = Swarm.Protocol.V1.HealthFinding;
using SwarmHealthReply = Swarm.Protocol.V1.SwarmHealthReply;
using TriggerBacklog = Swarm.Protocol.V1.TriggerBacklog;

namespace Swarm.Agent.Control.Health;

/// <summary>The checks that an agent can make only of itself.</summary>
internal sealed class HostHealth(
    AgentOptions options,
    PeerIdentity identity,
    ICoreReader reader,
    IEventLog log,
    ReplicaDirectory replicas,
    BackupSchedule backups,
    StandbyBackup standby,
    ResultCopier copier,
    TriggerRunner triggers,
    TriggerBacklogs backlogs,
    TriggerOverwrites overwrites,
    OrphanedCampaigns orphans,
    ReceiptFile receipts,
    WorkerRequestHandler workers,
    RouteTable routes,
    AddressCheck address,
    TimeProvider time)
{
    private readonly string _name = options.Name;

    internal Protocol.V1.NetworkPaths ReadPaths() => PathReports.Of(_name, routes);

    internal async Task<SwarmHealthReply> CheckAsync(CancellationToken cancellationToken)
    {
        TriggerRecord[] active = await reader.QueryAsync(
            (core, now) => core.Queries.Triggers.All
                .Where(one => core.Queries.Triggers.GetRefusalReason(one, now) is null).ToArray(),
            cancellationToken);
        TriggerRecord[] all =
            await reader.QueryAsync((core, _) => core.Queries.Triggers.All.ToArray(), cancellationToken);
        Dictionary<string, TriggerBacklog> watched = backlogs.ReadOwn(all);
        bool renewsAsReplica = replicas.Current.Replicas.Any(replica => replica.Agent == _name
            && IssuerGrantRequests.IsCurrent(identity.Credentials, replica.DelegationRequest.Span));
        string[] replicaNames = renewsAsReplica ? [.. replicas.Current.Replicas.Select(replica => replica.Agent)] : [];
        return new SwarmHealthReply
        {
            Findings =
            {
                CertificateChecks.OfAgent(identity.Credentials, replicaNames, time.GetUtcNow()),
                address.Run(),
                CheckDisks(),
                standby.IsStandby ? CheckStandby() : [],
                CheckServices(active),
                workers.Check(),
                watched.SelectMany(one => TriggerBacklogs.Check(one.Key, one.Value)),
                CheckOverwrites(all),
            },
            Backlogs = { watched },
            Lost = { receipts.Lost.Select(LostSubmissions.Encode) },
            Workers = { workers.Groups },
            Network = ReadPaths(),
            NowMicros = ClockOffset.NowMicros(time),
            IsDraining = await reader.QueryAsync((core, _) => core.IsDraining, cancellationToken),
        };
    }

    // Only a note, because a trigger may be meant to keep one file up to date.
    private IEnumerable<HealthFinding> CheckOverwrites(TriggerRecord[] all) =>
        from trigger in all
        let name = trigger.Terms.Name
        let what = overwrites.LatestOf(trigger)
        where what is not null
        select Problem(Trigger, name, $"trigger '{name}': {what}", TriggerOverwrites.Remedy).AsNote();

    private IEnumerable<HealthFinding> CheckServices(TriggerRecord[] active)
    {
        if (!log.IsConnected)
        {
            yield return Problem(
                Member, _name, $"{_name} is not connected to the log", $"see 'swarm agent logs {_name}' on its host");
        }

        if (copier.Shortfall is { Length: > 0 } shortfall)
        {
            yield return Problem(Protocol.HealthFindings.Copies, _name, $"at {_name}: {shortfall}", copier.Remedy);
        }

        if (copier.Advice is var (what, remedy))
        {
            yield return Problem(Protocol.HealthFindings.Copies, _name, $"at {_name}: {what}", remedy).AsNote();
        }

        if (orphans.FindFolders() is [var first, ..] folders)
        {
            string more = folders.Length > 1 ? $" and {folders.Length - 1} more" : "";
            yield return Problem(
                Disk,
                _name,
                $"{_name} has outputs of campaigns that are not in the log: {first}{more}",
                "see 'swarm pool lost --folders', save what you need, remove the folders, and run 'swarm data gc'")
                .AsNote();
        }

        if (backups.Failure is { } failure)
        {
            string last = backups.LastSuccess is { } saved ? $"the last is of {saved.Time:u}" : "no backup exists yet";
            yield return Problem(Backup, _name, $"{_name} cannot back up the log ({last})", failure);
        }

        foreach (TriggerRecord trigger in active)
        {
            if (triggers.ProblemOf(trigger) is { } problem)
            {
                string name = trigger.Terms.Name;
                yield return Problem(
                    Trigger,
                    name,
                    $"trigger '{name}' cannot fire at {_name}: {problem}",
                    $"correct that, or run 'swarm trigger pause {name}'");
            }
        }
    }

    private IEnumerable<HealthFinding> CheckStandby()
    {
        if (standby.Failure is { } failure && log.IsConnected)
        {
            yield return Problem(Backup, _name, $"the standby {_name} cannot keep a usable backup of the log", failure);
        }

        if (standby.VerifiedAt is { } at)
        {
            yield return Problem(
                Backup,
                _name,
                $"{_name} keeps a verified backup of the log, of {at:u}",
                $"'swarm pool recover' continues from it if {replicas.Current.Planner} is lost").AsNote();
        }
    }

    // Swarm's own commands need the log, which may have stopped once its reserve is spent.
    private static string GetDiskRemedy(string folder)
    {
        const string Commands = "'swarm campaign delete' and 'swarm data gc'";
        if (!LogReserve.IsSpentAt(folder))
        {
            return $"free space there, for example with {Commands}";
        }

        return $"the log's reserve is used up too: remove {LogReserve.SizeAt(folder) >> 21} MiB of other files from "
            + $"that disk, or enlarge it; the log then goes on, and {Commands} free more";
    }

    private List<HealthFinding> CheckDisks()
    {
        List<HealthFinding> findings = [];
        long? reported = null;
        foreach ((string folder, string role) in new[] { (options.State, "state"), (options.Fabric.Root, "data") })
        {
            string what = $"the {role} folder of {_name}";
            try
            {
                DriveInfo disk = new(folder);
                long freeBytes = DiskFailure.FreeBytes(folder);
                if (DiskCheck.IsLow(freeBytes, disk.TotalSize) && reported != disk.TotalSize)
                {
                    reported = disk.TotalSize;
                    string left = $"{what} has {freeBytes >> 20} MiB of disk space left"
                        + (LogReserve.SizeAt(folder) > 0 ? " beside the log's reserve" : "");
                    findings.Add(Problem(Disk, _name, left, GetDiskRemedy(folder)));
                }
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                findings.Add(Problem(Disk, _name, $"{what} cannot be read", "check that its disk is mounted"));
            }
        }

        return findings;
    }
}
