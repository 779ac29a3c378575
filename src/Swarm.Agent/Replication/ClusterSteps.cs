using System.Text.Json.Nodes;
using NATS.Client.Core;

namespace Swarm.Agent.Replication;

/// <summary>The waits and cluster changes that replication, replacement and restore are made of.</summary>
/// <remarks>A step that makes no progress for a minute throws <see cref="SwarmException"/>.</remarks>
internal sealed class ClusterSteps(ReplicaServer server, TimeProvider time)
{
    private static readonly TimeSpan s_stallTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Waits until each server has joined the cluster and its leader has them all as current peers.</summary>
    internal Task AwaitClusterAsync(IReadOnlyList<string> servers, CancellationToken cancellationToken) =>
        UntilDoneAsync(
        $"the servers of {string.Join(", ", servers)} did not form a cluster; check that their route ports are open "
            + $"to each other, and see '{Path.Combine(server.Folder, "broker.log")}'",
        async () =>
        {
            (string leader, JsonNode[] peers) = await PeersAsync(cancellationToken);
            return servers.Count(name => name != leader
                && !peers.Any(peer => (string?)peer["name"] == name && (bool?)peer["current"] == true));
        },
        cancellationToken);

    /// <summary>
    /// Removes every other server from the cluster, which moves its copies to a server that has none.
    /// </summary>
    internal Task RemoveOthersAsync(IReadOnlyList<string> servers, CancellationToken cancellationToken) =>
        UntilDoneAsync(
        "the old replica could not be removed from the cluster",
        async () =>
        {
            (string leader, JsonNode[] peers) = await PeersAsync(cancellationToken);
            if (!servers.Contains(leader))
            {
                await server.System.StepDownClusterAsync(cancellationToken);
                return peers.Length + 1;
            }

            JsonNode[] others = [.. peers.Where(peer => !servers.Contains((string?)peer["name"]))];
            if (others.Length > 0)
            {
                await server.System.RemoveServerAsync((string)others[0]["peer"]!, cancellationToken);
            }

            return others.Length;
        },
        cancellationToken);

    /// <summary>Waits until each server's own store reaches the given ends of the streams.</summary>
    internal Task AwaitCopiesAsync(
        IReadOnlyList<string> servers, IReadOnlyList<(string Name, long LastSequence)> ends,
        CancellationToken cancellationToken) => UntilDoneAsync(
        $"the copies on {string.Join(", ", servers)} did not become complete; check their free disk space",
        async () =>
        {
            long missing = 0;
            foreach (string name in servers)
            {
                missing += await server.CountMissingAsync(name, ends, cancellationToken);
            }

            return missing;
        },
        cancellationToken);

    /// <summary>The last sequence of each stream at its leader.</summary>
    internal async Task<IReadOnlyList<(string Name, long LastSequence)>> EndsAsync(CancellationToken cancellationToken)
    {
        Dictionary<string, long> ends = [];
        await UntilDoneAsync(
            "the log has no leader",
            async () =>
            {
                foreach (string stream in server.Streams.Except(ends.Keys).ToArray())
                {
                    if (await server.Admin.InfoAsync(stream, cancellationToken) is { } info
                        && (string?)info["cluster"]?["leader"] is { Length: > 0 })
                    {
                        ends[stream] = (long)info["state"]!["last_seq"]!;
                    }
                }

                return server.Streams.Count - ends.Count;
            },
            cancellationToken);
        return [.. ends.Select(end => (end.Key, end.Value))];
    }

    /// <summary>Restores a backup on the servers, and waits for their copies.</summary>
    internal async Task RestoreAsync(
        LogBackup backup, IReadOnlyList<string> servers, CancellationToken cancellationToken)
    {
        // A cluster that has only just formed may refuse to place a stream.
        await UntilDoneAsync(
            "the log could not be copied to the cluster",
            async () =>
            {
                await backup.RestoreAsync(server.Admin, servers.Count, cancellationToken);
                return 0;
            },
            cancellationToken);
        await AwaitCopiesAsync(servers, backup.Streams, cancellationToken);
        await CompactMetadataAsync(servers, cancellationToken);
        await AwaitClusterAsync(servers, cancellationToken);
    }

    // A server that crashes and replays the restore from the cluster's metadata log waits for the snapshot again, and
    // stops following the stream. A server compacts that log when it becomes its leader, so each one leads it once.
    private Task CompactMetadataAsync(IReadOnlyList<string> servers, CancellationToken cancellationToken)
    {
        HashSet<string> remaining = [.. servers];
        string? first = null;
        return UntilDoneAsync(
            "the servers did not take turns in leading the cluster",
            async () =>
            {
                (string leader, _) = await PeersAsync(cancellationToken);
                if (leader != (first ??= leader) || remaining.Count < servers.Count)
                {
                    remaining.Remove(leader);
                }

                // The last leader steps down too, which shows that it has handled its election.
                await server.System.StepDownClusterAsync(cancellationToken);
                return remaining.Count;
            },
            cancellationToken);
    }

    // Only the leader of the cluster lists its peers.
    private async Task<(string Leader, JsonNode[] Peers)> PeersAsync(CancellationToken cancellationToken)
    {
        JsonNode own = await server.System.DescribeServerAsync(server.Self.ServerName(), cancellationToken);
        string leader = (string?)own["meta_cluster"]?["leader"] is { Length: > 0 } name
            ? name : throw new NatsException("the cluster has no leader");
        JsonNode report = await server.System.DescribeServerAsync(leader, cancellationToken);
        return report["meta_cluster"]?["replicas"] is JsonArray peers
            ? (leader, [.. peers.OfType<JsonNode>()]) : throw new NatsException("the cluster's leader has changed");
    }

    private async Task UntilDoneAsync(
        string failure, Func<Task<long>> countRemaining, CancellationToken cancellationToken)
    {
        (long least, long progressAt, string detail) = (long.MaxValue, time.GetTimestamp(), "");
        while (time.GetElapsedTime(progressAt) < s_stallTimeout)
        {
            try
            {
                long remaining = await countRemaining();
                if (remaining == 0)
                {
                    return;
                }

                (least, progressAt, detail) =
                    (Math.Min(least, remaining), remaining < least ? time.GetTimestamp() : progressAt, "");
            }
            catch (NatsException e)
            {
                detail = $" ({e.Message})";
            }

            await Task.Delay(s_pollInterval, time, cancellationToken);
        }

        throw new SwarmException(ErrorCode.BrokerUnavailable, failure + detail);
    }
}
