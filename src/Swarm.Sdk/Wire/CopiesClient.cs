using Swarm.Protocol.V1;

namespace Swarm.Sdk.Wire;

/// <summary>Finds the results of which no running agent has a copy.</summary>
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
}
