using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Runtime;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Administration;

/// <summary>Handles evictions and pardons, which are log entries that every agent applies.</summary>
internal sealed class MemberRequestHandler(LocalAgentInfo facts, ICoreReader reader, SubmissionHandler submissions)
{
    private const int MaxReason = 500;

    internal async Task<V1.EvictReply> EvictAsync(V1.EvictRequest request, CancellationToken cancellationToken)
    {
        AgentId agent = await FindAsync(request.Agent, cancellationToken);
        if (agent == facts.Agent)
        {
            throw new SwarmException(
                ErrorCode.PeerRefused, $"agent {agent} cannot evict itself: use 'swarm agent stop'");
        }

        string reason = request.Reason.Length > 0 ? Printable.Of(request.Reason, MaxReason) : "evicted by an operator";
        await submissions.RequestAsync(
            new LogEntry.MemberEvicted(agent, reason),
            request.Order,
            queries => queries.GetEvictionReason(agent) is not null,
            why => Ignored($"agent {agent} was not evicted", why),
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

        await submissions.RequestAsync(
            new LogEntry.MemberCleared(agent),
            request.Order,
            queries => !IsExcluded(queries, agent),
            why => Ignored($"agent {agent} was not pardoned", why),
            cancellationToken);
        return new V1.PardonReply { Agent = agent.Text };
    }

    private static SwarmException Ignored(string what, string why) =>
        new(ErrorCode.PeerRefused, $"{what}: {why}; send the request again, through a member that is not barred");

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
}
