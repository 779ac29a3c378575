using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Pool;

/// <summary>Ends the set-up of a host with what the swarm now survives, and what it still lacks for that.</summary>
internal static class SafetyNotices
{
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(2);

    // Links that are still opening look like a firewall, so the first plan may not be the last.
    private static readonly TimeSpan s_settleTime = TimeSpan.FromSeconds(10);

    /// <summary>Waits for the backup or the replication that a trusted agent sets off, and prints the state.</summary>
    internal static async Task WriteAsync(
        SwarmClient client, string agent, bool isTrusted, CommandContext context, CancellationToken cancellationToken)
    {
        long began = context.Time.GetTimestamp();
        bool isAnnounced = false;
        while (true)
        {
            PoolStatus log = await PoolStatus.ReadAsync(client, cancellationToken);
            IReadOnlyList<HealthReport.Finding> findings =
                (await client.Health.OfAgentAsync(cancellationToken))?.Findings ?? [];
            TimeSpan waited = context.Time.GetElapsedTime(began);
            bool isBusy = log is { IsAutomatic: true } and ({ IsAvailable: false } or { Pending.Problem: "" })
                || (isTrusted && (IsAwaited(log, findings, agent, waited) || IsRebuilt(log, agent, waited)));
            if (!isBusy || waited > s_timeout)
            {
                Write(log, findings, context);
                context.Terminal.WriteMessage(
                    from lost in log.Copies
                    where isTrusted && lost.Role == "offline" && lost.Agent != agent
                    select $"{lost.Agent} is offline. If it is gone for good, an operator runs 'swarm pool replace "
                        + $"{lost.Agent} {agent}'.");
                return;
            }

            if (!isAnnounced && log.Pending is { Problem: "" } change)
            {
                isAnnounced = true;
                context.Terminal.WriteMessage($"Replicating the log to {string.Join(", ", change.Agents)}.");
            }

            await Task.Delay(s_pollInterval, context.Time, cancellationToken);
        }
    }

    private static bool IsAwaited(
        PoolStatus log, IReadOnlyList<HealthReport.Finding> findings, string agent, TimeSpan waited) =>
        log is { IsAutomatic: true, IsReplicated: false } && log.Copies.All(copy => copy.Agent != agent)
        && (!log.Trusted.Contains(agent) || (log.Trusted.Count > 1 && waited < s_settleTime)
            || (log.Standby == agent && findings.All(one => one.Check != "backup")));

    // An earlier failure may still be listed when the other replicas find the reinstalled host.
    private static bool IsRebuilt(PoolStatus log, string agent, TimeSpan waited) =>
        log.IsReplicated && log.Copies.FirstOrDefault(copy => copy.Agent == agent) is { } own && log.Pending switch
        {
            null => own.Role is "offline" or "unknown",
            { Problem: "" } => true,
            _ => waited < s_settleTime,
        };

    private static void Write(PoolStatus log, IReadOnlyList<HealthReport.Finding> findings, CommandContext context)
    {
        if (log.IsReplicated)
        {
            context.Terminal.WriteMessage(
                $"The log is replicated on {string.Join(", ", log.Copies.Select(copy => copy.Agent))}.");
        }

        context.Terminal.WriteMessage(findings
            .Where(one => one is { IsNote: true, Check: "replica" or "backup" or "certificate" }
                or { Check: "copies", Subject: "" })
            .Select(one => Printable.Of($"Note: {one.What}; {one.Remedy}.", 1000)));
    }
}
