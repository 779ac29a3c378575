using Swarm.Sdk.Authoring;

namespace Swarm.Sdk.Wire;

/// <summary>Keeps the steps that an importer added from making an older swarm refuse the campaign.</summary>
internal static class StepLabels
{
    private const int NeededProtocol = 12;

    /// <summary>The campaign, without such steps if the swarm cannot store them.</summary>
    internal static async Task<FrozenCampaign> FitAsync(
        FrozenCampaign frozen, SwarmClient client, CancellationToken cancellationToken)
    {
        if (!frozen.StepsAreLabels
            || (await client.Connection.BriefStatusAsync(cancellationToken).ConfigureAwait(false)).Protocol
                >= NeededProtocol)
        {
            return frozen;
        }

        CampaignGraph graph = frozen.Graph;
        ActivitySpec[] plain = [.. graph.Activities.Select(activity => activity with { Step = null })];
        graph = CampaignGraph.Create(graph.Id, graph.Name, plain, graph.Files, graph.Settings);
        return frozen with { Graph = graph, Bytes = CampaignBytes.Encode(graph) };
    }
}
