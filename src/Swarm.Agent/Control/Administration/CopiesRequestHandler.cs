using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Runtime;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Administration;

/// <summary>Shows and sets on how many agents the swarm keeps results.</summary>
internal sealed class CopiesRequestHandler(ICoreReader reader, SubmissionHandler submissions)
{
    internal Task<V1.CopiesReply> ShowAsync(CancellationToken cancellationToken) =>
        reader.QueryAsync((core, _) => new V1.CopiesReply { Count = core.Queries.Copies }, cancellationToken);

    /// <summary>Appends the change, and returns once it is applied.</summary>
    internal async Task<V1.CopiesReply> SetAsync(V1.CopiesRequest request, CancellationToken cancellationToken)
    {
        int count = request.Count;
        if (await reader.QueryAsync((core, _) => GetProblem(core.Queries, count), cancellationToken) is { } problem)
        {
            throw new SwarmException(ErrorCode.BadReference, problem);
        }

        await submissions.RequestAsync(
            new LogEntry.CopiesChanged(count),
            request.Order,
            queries => queries.Copies == count,
            why => new SwarmException(ErrorCode.PeerRefused, $"the count was not set: {why}; send the request again"),
            cancellationToken);
        return await ShowAsync(cancellationToken);
    }

    private static string? GetProblem(CoreQueries queries, int count)
    {
        int agents = queries.View.Members.Count;
        return count is < 1 or > ActivitySpec.MaxCopies ? $"the count must be 1 to {ActivitySpec.MaxCopies}"
            : count > Math.Max(ActivitySpec.UsualCopies, agents)
                ? $"{count} copies need {count} agents, and the swarm has {agents}: start more "
                    + "agents, or set a lower count"
            : null;
    }
}
