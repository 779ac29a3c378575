using Swarm.Protocol.V1;

namespace Swarm.Protocol;

/// <summary>The names of the health checks, and the checks that agents and clients share.</summary>
internal static class HealthFindings
{
    internal const string Log = "log";
    internal const string Replica = "replica";
    internal const string Member = "member";
    internal const string Link = "link";
    internal const string Certificate = "certificate";
    internal const string Disk = "disk";
    internal const string Copies = "copies";
    internal const string Backup = "backup";
    internal const string Retention = "retention";
    internal const string Trigger = "trigger";
    internal const string Site = "site";
    internal const string Worker = "worker";
    internal const string DataSet = "dataset";
    internal const string Work = "work";
    internal const string Lost = "lost";

    // These have only notes, and so no gauge.
    internal const string Instrument = "instrument";
    internal const string Service = "service";

    // These need the other members' answers, so they are not among the checks that have a gauge.
    internal const string Clock = "clock";
    internal const string AwayResult = "result-away";
    internal const string LostResult = "result-lost";

    private const int NearlyFullPermille = 800;
    private const int FullPermille = 990;

    internal static IReadOnlyList<string> Checks { get; } =
    [
        Log, Replica, Member, Link, Certificate, Disk, Copies, Backup, Retention, Trigger, Site, Worker, DataSet, Work,
        Lost,
    ];

    internal static HealthFinding Problem(string check, string subject, string what, string remedy) =>
        new() { Check = check, Subject = subject, What = what, Remedy = remedy };

    internal static HealthFinding AsNote(this HealthFinding finding, bool isNote = true)
    {
        finding.IsNote = isNote;
        return finding;
    }

    /// <summary>
    /// Whether an expiry is to be announced: in the last third of a lifetime, and the last five weeks, which a monthly
    /// check cannot miss.
    /// </summary>
    internal static bool IsNear(DateTimeOffset start, DateTimeOffset end, DateTimeOffset now) =>
        end - now <= (end - start) / 3 && end - now <= TimeSpan.FromDays(35);

    internal static string DescribeExpiry(DateTimeOffset end, DateTimeOffset now) =>
        $"{(end <= now ? "expired" : "expires")} at {end:u}";

    /// <summary>The findings about the log and its replicas.</summary>
    internal static IEnumerable<HealthFinding> OfLog(PoolStatusReply log)
    {
        if (log is { IsExternal: false, IsAvailable: true, Replicas.Replicas.Count: 0 })
        {
            yield return OfSingleCopy(log.Replicas).AsNote();
        }

        if (!log.IsAvailable)
        {
            yield return Problem(Log, "", "the log does not answer", GetOutageRemedy(log));
        }

        // The first replication pauses writes, and has a note of its own.
        if (log is { IsClosed: true, Replicas: not { Replicas.Count: 0, Change.Problem: "" } })
        {
            yield return Problem(Log, "", "the log refuses writes", "free space on the disks that hold it");
        }

        if (log.UsedPermille >= NearlyFullPermille)
        {
            yield return Problem(
                log.UsedPermille >= FullPermille ? Log : Disk,
                "",
                $"the log has used {log.UsedPermille / 10} % of pool.maxBytes",
                "raise that, or set pool.retention");
        }

        foreach (string name in log.Evicted.Where(_ => log.IsAvailable))
        {
            yield return Problem(
                Replica,
                name,
                $"{name} is evicted, but is still a replica of the log",
                $"{GetReplaceRemedy(log.Replicas, name)}, or 'swarm agent pardon {name}' and start it");
        }

        IEnumerable<string> others = log.Replicas.Replicas.Select(replica => replica.Agent).Except(log.Evicted);
        foreach (string name in others.Where(name => log.IsAvailable
            && name != log.Leader && !log.Followers.Any(one => one.Server == name && one.IsOnline)))
        {
            // A replacement removes the old server from the cluster before the new one has its copy.
            string replace = GetReplaceRemedy(log.Replicas, name)
                + (log.HasOperatorCa ? $"; if it was reinstalled, run 'swarm invite {name} --trusted'" : "");
            yield return log.Followers.Count > 0 && log.Followers.All(one => one.Server != name)
                && log.Replicas.Change is not { Problem.Length: 0 }
                ? Problem(Replica, name, $"{name} is offline, and the cluster no longer lists it", replace)
                : Problem(Replica, name, $"{name} is offline", $"start it, or {replace}");
        }

        if (log is { IsAvailable: true, Replicas.Change: { } change })
        {
            string what = $"the change to {string.Join(", ", change.Agents)}";
            string repeat = $"correct that, and run 'swarm pool replicate {string.Join(' ', change.Agents)}'";
            yield return change.Problem.Length > 0
                ? Problem(Replica, "", $"{what} failed: {change.Problem}", repeat).AsNote()
                : Problem(Replica, "", $"{what} is in progress", "keep those agents running").AsNote();
        }
    }

    private static HealthFinding OfSingleCopy(ReplicaSet set)
    {
        const string Pauses = "the log has one copy: the swarm pauses while its host is down";
        const string Invite = "'swarm invite NEW --trusted'";
        ReplicaPlan plan = set.Plan ?? new ReplicaPlan();
        return Problem(
            Replica,
            "",
            plan.Standby is null ? $"{Pauses}, and loses it with that disk" : Pauses,
            set.Planner.Length == 0 ? "run 'swarm pool replicate A B C' with its host and two other agents"
            : plan.Problem.Length > 0 ? $"it is replicated when three trusted hosts are suitable; {plan.Problem}"
            : plan.Trusted.Count == 0 ? $"add hosts with {Invite}: the first keeps a backup, and with two it replicates"
            : plan.Trusted.Count == 1 ? $"it is replicated when one more trusted host has joined: run {Invite}"
            : "'swarm pool status' shows how its replication goes");
    }

    private static string GetOutageRemedy(PoolStatusReply log) => log.Replicas switch
    {
        { Replicas: { Count: > 0 } replicas } =>
            "allow half a minute for the election of a leader, check this host's network and firewall, free the "
            + "replicas' disks if they are full, or "
            + $"start a majority of {string.Join(", ", replicas.Select(one => one.Agent))}; if those are gone for good,"
            + " keep them switched off and run 'swarm pool recover --name NAME --force' on the host of one that is "
            + "left, which loses the entries that its copy lacks; if none is, see 'swarm pool restore --help'",
        { Plan: { Host.Agent: var host, Standby.Agent: var standby } } =>
            $"start {host}; if it is gone for good, run 'swarm pool recover --name {standby} --force' on the host of "
            + $"{standby}, which continues from its backup and loses what was logged since",
        _ => log.IsExternal ? "start the broker" : "start the broker's host; if it is gone for good, restore a backup "
            + "on a new host as 'swarm pool restore --help' says",
    };

    private static string GetReplaceRemedy(ReplicaSet set, string name) =>
        $"run 'swarm pool replace {name} NEW'"
        + (set.Planner.Length == 0 ? "" : " with another member, or one that 'swarm invite NEW --trusted' adds");
}
