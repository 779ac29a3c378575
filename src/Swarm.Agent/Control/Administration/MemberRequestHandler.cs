using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Runtime;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Administration;

/// <summary>Handles evictions and pardons, which are log entries that every agent applies.</summary>
internal sealed class MemberRequestHandler(
    LocalAgentInfo facts, ICoreReader reader, TimeProvider time, SubmissionHandler submissions)
{
    private const int MaxReason = 500;

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(20);

    internal async Task<V1.EvictReply> EvictAsync(V1.EvictRequest request, CancellationToken cancellationToken)
    {
        AgentId agent = await FindAsync(request.Agent, cancellationToken);
        if (agent == facts.Agent)
        {
            throw new SwarmException(
                ErrorCode.PeerRefused, $"agent {agent} cannot evict itself: use 'swarm agent stop'");
        }

        string reason = request.Reason.Length > 0 ? Printable.Of(request.Reason, MaxReason) : "evicted by an operator";
        await submissions.AppendAsync(new LogEntry.MemberEvicted(agent, reason), request.Order, cancellationToken);
        await WhenAsync(
            queries => queries.GetEvictionReason(agent) is not null, $"agent {agent} was not evicted",
            cancellationToken);
        return new V1.EvictReply { Agent = agent.Text };
    }

    internal async Task<V1.PardonReply> PardonAsync(V1.PardonRequest request, CancellationToken cancellationToken)
    {
        AgentId agent = await FindAsync(request.Agent, cancellationToken);
        bool needed = await reader.QueryAsync((core, _) => IsExcluded(core.Queries, agent), cancellationToken);
        if (!needed)
        {
            throw new SwarmException(ErrorCode.PeerRefused, $"agent {agent} is neither barred nor evicted");
        }

        await submissions.AppendAsync(new LogEntry.MemberCleared(agent), request.Order, cancellationToken);
        await WhenAsync(queries => !IsExcluded(queries, agent), $"agent {agent} was not pardoned", cancellationToken);
        return new V1.PardonReply { Agent = agent.Text };
    }

    private static bool IsExcluded(CoreQueries queries, AgentId agent) =>
        queries.ProofAgainst(agent) is not null || queries.GetEvictionReason(agent) is not null;

    private async Task<AgentId> FindAsync(string name, CancellationToken cancellationToken)
    {
        bool known = AgentId.TryParse(name, out AgentId agent)
            && await reader.QueryAsync((core, _) => core.Queries.HasJoined(agent), cancellationToken);
        return known
            ? agent
            : throw new SwarmException(
                ErrorCode.BadReference,
                $"there is no agent '{Printable.Of(name, 60)}' in this swarm; 'swarm agent list' shows them");
    }

    // The entry is stored, but only takes effect once it is applied, and only if it is valid.
    private async Task WhenAsync(
        Func<CoreQueries, bool> condition, string otherwise, CancellationToken cancellationToken)
    {
        long began = time.GetTimestamp();
        while (!await reader.QueryAsync((core, _) => condition(core.Queries), cancellationToken))
        {
            if (time.GetElapsedTime(began) > s_timeout)
            {
                throw new SwarmException(
                    ErrorCode.PeerRefused,
                    $"{otherwise}: the swarm ignores requests from agent {facts.Agent}, which is barred or not "
                    + "a member; use another agent");
            }

            await Task.Delay(s_pollInterval, time, cancellationToken);
        }
    }
}
