using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using NATS.Client.Core;

namespace Swarm.Agent.Replication;

/// <summary>
/// Restarts this agent's replica if the cluster does not receive its Raft messages. A race at the start of nats-server
/// 2.10.27 can leave a process that follows the leader but never votes or acknowledges.
/// </summary>
/// <remarks>The fault lasts as long as the process, so one that has been heard is not checked again.</remarks>
internal sealed class MuteReplicaGuard(TimeProvider time, ILogger log)
{
    private const int MaxDoublings = 5;

    // The leader sends a heartbeat every second, and an election starts within nine.
    private static readonly TimeSpan s_unheardLimit = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan s_leaderlessLimit = TimeSpan.FromSeconds(20);

    private (int Pid, long Since, bool IsHeard) _process;
    private (Finding Finding, long Since) _suspicion;
    private int _restarts;

    private enum Finding
    {
        Unknown,
        Heard,
        Unheard,
        Leaderless,
    }

    /// <summary>Checks the server once, and kills it if it has been mute for too long.</summary>
    internal async Task CheckAsync(
        ReplicaServer server, IReadOnlyList<string> servers, CancellationToken cancellationToken)
    {
        if (server.Process.Pid is not { } pid || (pid == _process.Pid && _process.IsHeard))
        {
            return;
        }

        if (pid != _process.Pid)
        {
            (_process, _suspicion) = ((pid, time.GetTimestamp(), false), default);
        }

        Finding finding = await ExamineAsync(server, servers, cancellationToken);
        _suspicion = finding == _suspicion.Finding ? _suspicion : (finding, time.GetTimestamp());
        TimeSpan limit = (finding == Finding.Unheard ? s_unheardLimit : s_leaderlessLimit)
            * (1 << Math.Min(_restarts, MaxDoublings));
        if (finding == Finding.Heard)
        {
            (_process.IsHeard, _restarts) = (true, 0);
        }
        else if (finding != Finding.Unknown && time.GetElapsedTime(_suspicion.Since) > limit)
        {
            _restarts++;
            Log.ReplicaMute(log, pid);
            server.Process.Kill(pid);
        }
    }

    private async Task<Finding> ExamineAsync(
        ReplicaServer server, IReadOnlyList<string> servers, CancellationToken cancellationToken)
    {
        string self = server.Self.ServerName();
        if (await DescribeAsync(self) is not { } own)
        {
            return Finding.Unknown;
        }

        if ((string?)own["leader"] is not { Length: > 0 } leader)
        {
            JsonNode?[] reports = await Task.WhenAll(servers.Select(DescribeAsync));
            return reports.Count(report => report is not null) > servers.Count / 2
                ? Finding.Leaderless : Finding.Unknown;
        }

        // What the leader heard before this moment may have come from an earlier process.
        TimeSpan age = time.GetElapsedTime(_process.Since);
        return leader == self ? Finding.Heard
            : await DescribeAsync(leader) is not { } report || (string?)report["leader"] != leader ? Finding.Unknown
            : SilenceOf(self, report) < age ? Finding.Heard
            : Finding.Unheard;

        async Task<JsonNode?> DescribeAsync(string name)
        {
            try
            {
                return (await server.System.DescribeServerAsync(name, cancellationToken))["meta_cluster"];
            }
            catch (Exception e) when (e is NatsException or ObjectDisposedException)
            {
                // The server is down, or was retired meanwhile.
                return null;
            }
        }
    }

    // Null if the leader has never heard the server.
    private static TimeSpan? SilenceOf(string server, JsonNode leader) =>
        (long?)leader["replicas"]?.AsArray().FirstOrDefault(peer => (string?)peer?["name"] == server)?["active"]
            is > 0 and long nanoseconds ? TimeSpan.FromTicks(nanoseconds / TimeSpan.NanosecondsPerTick) : null;
}
