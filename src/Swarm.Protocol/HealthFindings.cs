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

    private const int NearlyFullPermille = 800;
    private const int FullPermille = 990;

    internal static IReadOnlyList<string> Checks { get; } =
    [
        Log, Replica, Member, Link, Certificate, Disk, Copies, Backup, Retention, Trigger, Site, Worker, DataSet, Work,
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
        if (log is { IsExternal: false, Replicas.Replicas.Count: 0 })
        {
            yield return Problem(
                Replica,
                "",
                "the log has one copy: the swarm pauses while its host is down, and loses it with that disk",
                "see 'swarm pool replicate --help'").AsNote();
        }

        if (!log.IsAvailable)
        {
            yield return Problem(
                Log,
                "",
                "the log does not answer",
                "start the broker's host, or a majority of the replicas" + (log.Replicas.Replicas.Count == 0
                    ? "" : "; if those are gone for good, see 'swarm pool recover --help'"));
        }

        if (log.IsClosed)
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

        foreach (string name in log.Evicted)
        {
            yield return Problem(
                Replica,
                name,
                $"{name} is evicted, but is still a replica of the log",
                $"run 'swarm pool replace {name} NEW', or 'swarm agent pardon {name}' and start it");
        }

        IEnumerable<string> others = log.Replicas.Replicas.Select(replica => replica.Agent).Except(log.Evicted);
        foreach (string name in others.Where(name => log.IsAvailable
            && name != log.Leader && !log.Followers.Any(one => one.Server == name && one.IsOnline)))
        {
            // A replacement removes the old server from the cluster before the new one has its copy.
            string replace = $"run 'swarm pool replace {name} NEW'";
            yield return log.Followers.Count > 0 && log.Followers.All(one => one.Server != name)
                && log.Replicas.Change is not { Problem.Length: 0 }
                ? Problem(Replica, name, $"{name} is offline, and the cluster no longer lists it", replace)
                : Problem(Replica, name, $"{name} is offline", $"start it, or {replace}");
        }

        if (log.Replicas.Change is { } change)
        {
            string what = $"the change to {string.Join(", ", change.Agents)}";
            yield return change.Problem.Length > 0
                ? Problem(Replica, "", $"{what} failed: {change.Problem}", "repeat the command").AsNote()
                : Problem(Replica, "", $"{what} is in progress", "keep those agents running").AsNote();
        }
    }
}
