using Swarm.Model;
using Swarm.Protocol;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Cli.Pool;

/// <summary>Where the swarm's log is stored.</summary>
/// <param name="Reply">The agent's answer.</param>
internal sealed record PoolStatus(V1.PoolStatusReply Reply)
{
    /// <summary>The single broker's host or the replicas; for an external cluster, its servers.</summary>
    internal IReadOnlyList<Copy> Copies { get; init; } = [.. CopiesOf(Reply)];

    /// <summary>The results of the health checks of the log.</summary>
    internal IReadOnlyList<HealthReport.Finding> Findings { get; init; } =
        [.. HealthFindings.OfLog(Reply).Select(HealthClient.Read)];

    /// <summary>Whether the log has a leader that answers.</summary>
    internal bool IsAvailable => Reply.IsAvailable;

    /// <summary>The latest request for other replicas, unless it was carried out.</summary>
    internal Change? Pending => ChangeOf(Reply.Replicas);

    /// <summary>The servers that agents have offered for <see cref="Pending"/>.</summary>
    internal IReadOnlyList<Copy> Offers =>
        [.. Reply.Replicas.Change?.Offers.Select(offer => CopyOf(Reply, offer)) ?? []];

    /// <summary>Whether the log is on agents' replicas.</summary>
    internal bool IsReplicated => Reply.Replicas.Replicas.Count > 0;

    /// <summary>Whether the log is replicated as soon as three trusted hosts are members.</summary>
    internal bool IsAutomatic => Reply.Replicas.Planner.Length > 0;

    /// <summary>Until then, the trusted members that the broker's host has found.</summary>
    internal IReadOnlyList<string> Trusted => Reply.Replicas.Plan?.Trusted ?? [];

    /// <summary>Until then, the member that keeps a backup; empty if there is none.</summary>
    internal string Standby => Reply.Replicas.Plan?.Standby?.Agent ?? "";

    internal static async Task<PoolStatus> ReadAsync(SwarmClient client, CancellationToken cancellationToken) =>
        new(await client.Connection
            .CallAsync((c, r, o) => c.PoolStatusAsync(r, o), new V1.PoolStatusRequest(), cancellationToken));

    /// <summary>The change that a set of replicas awaits; null if there is none.</summary>
    internal static Change? ChangeOf(V1.ReplicaSet set) => set.Change is not { } change ? null : new(
        change.RequestMicros, change.Agents, [.. change.Agents.Except(change.Offers.Select(offer => offer.Agent))],
        change.Problem);

    private static IEnumerable<Copy> CopiesOf(V1.PoolStatusReply reply) => reply switch
    {
        { Replicas.Replicas.Count: > 0 } => reply.Replicas.Replicas.Select(replica => CopyOf(reply, replica)),
        { Host.Length: > 0 } => [new Copy(new V1.Replica { Agent = reply.Host }, "single", 0)],
        _ => reply.Followers.Select(follower => follower.Server).Prepend(reply.Leader).Where(name => name.Length > 0)
            .Select(name => CopyOf(reply, new V1.Replica { Agent = name })),
    };

    private static Copy CopyOf(V1.PoolStatusReply reply, V1.Replica replica)
    {
        V1.PoolStatusReply.Types.Follower? follower =
            reply.Followers.FirstOrDefault(one => one.Server == replica.Agent);
        string role = !reply.IsAvailable ? "unknown" : reply.Leader == replica.Agent ? "leader"
            : follower is { IsOnline: true } ? "follower" : "offline";
        return new Copy(replica, role, follower?.Lag ?? 0);
    }

    /// <summary>One server. Its role is "single", "leader", "follower", "offline" or "unknown".</summary>
    internal sealed record Copy(V1.Replica Replica, string Role, long Lag)
    {
        internal string Agent => Replica.Agent;

        internal string Address =>
            Replica.ClientPort == 0 ? "" : $"{HostPort.HostOf(Replica.Endpoint)}:{Replica.ClientPort}";
    }

    /// <summary>The wanted replicas, those that have not answered yet, and why the change failed, if it did.</summary>
    internal sealed record Change(long Id, IReadOnlyList<string> Agents, IReadOnlyList<string> Silent, string Problem);
}
