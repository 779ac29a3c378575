using Grpc.Core;
using Swarm.Protocol.V1;

namespace Swarm.Sdk.Wire;

/// <summary>The calls about copies of results: their count, missing results, and retiring an agent.</summary>
internal sealed class CopiesClient(FailoverConnection connection)
{
    private const int MaxNamed = 1000;

    /// <summary>The results that no running agent holds; none if the agent is too old to say, or refuses.</summary>
    /// <param name="campaign">The campaign.</param>
    /// <param name="activities">Their names or <c>@INDEX</c>; null for those with final outputs.</param>
    /// <param name="onlyOfAbsent">Whether a running member is believed to hold what it made.</param>
    /// <param name="cancellationToken">Cancels the calls.</param>
    internal async Task<IReadOnlyList<Model.MissingResult>> FindMissingAsync(
        string campaign, IEnumerable<string>? activities, bool onlyOfAbsent, CancellationToken cancellationToken)
    {
        List<Model.MissingResult> missing = [];
        try
        {
            foreach (string[] named in activities?.Distinct().Chunk(MaxNamed) ?? [[]])
            {
                MissingResultsRequest request =
                    new() { Campaign = campaign, Activities = { named }, OnlyOfAbsent = onlyOfAbsent };
                MissingResultsReply reply = await connection
                    .CallAsync((c, r, o) => c.FindMissingResultsAsync(r, o), request, cancellationToken)
                    .ConfigureAwait(false);
                missing.AddRange(reply.Results.Select(one =>
                    new Model.MissingResult(reply.CampaignId, one.Index, one.Activity, one.Agent, [.. one.Awaited])
                    {
                        CanRetry = one.CanRetry,
                        IsFinal = one.IsFinal,
                        IsOwnerRefused = one.IsOwnerRefused,
                        IsUnplaceable = one.IsUnplaceable,
                    }));
            }
        }
        catch (SwarmException)
        {
            // The caller's report or error is still worth showing without this explanation.
        }

        return missing;
    }

    /// <summary>Sentences that say why the outputs of some activities cannot be fetched, and what to do.</summary>
    internal async Task<string> ExplainMissingAsync(
        string campaign, IEnumerable<string> activities, CancellationToken cancellationToken)
    {
        string[] lines = Model.MissingResult.Explain(
            await FindMissingAsync(campaign, activities, onlyOfAbsent: false, cancellationToken).ConfigureAwait(false));
        return lines.Length > 0
            ? string.Join(' ', lines.Select(line => $"{char.ToUpperInvariant(line[0])}{line[1..]}."))
            : "Start the agents that are down ('swarm agent list --all') and fetch again, or remake the outputs with "
                + "'swarm campaign retry'.";
    }

    /// <summary>Sets the swarm's count unless <paramref name="count"/> is null, and returns the one in force.</summary>
    internal async Task<int> CountAsync(int? count, CancellationToken cancellationToken)
    {
        CopiesRequest request = count is null
            ? new() : new() { Count = count.Value, Order = connection.ProveRequest($"set-copies {count}") };
        return (await connection.CallAsync((c, r, o) => c.CopiesAsync(r, o), request, cancellationToken)
            .ConfigureAwait(false)).Count;
    }

    /// <summary>Lets the agent move what only it holds, and returns once it can be stopped without a loss.</summary>
    /// <param name="onProgress">Gets the number of running activities, and the size of what has to move.</param>
    /// <param name="cancellationToken">Cancels the move; the agent stays drained.</param>
    internal async Task<(long Bytes, string Warning)> RetireAsync(
        Action<int, long> onProgress, CancellationToken cancellationToken)
    {
        RetireProgress last = new();
        await connection.SelectReachableAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await foreach (RetireProgress progress in connection
                .ReadAsync((c, r, o) => c.Retire(r, o), new RetireRequest(), cancellationToken).ConfigureAwait(false))
            {
                if ((progress.Running, progress.SizeBytes) != (last.Running, last.SizeBytes))
                {
                    onProgress(progress.Running, progress.SizeBytes);
                }

                last = progress;
            }
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw RpcErrors.Of(failure, connection.Name);
        }

        return (last.SizeBytes, last.Warning);
    }
}
