using Swarm.Analysis.Client;
using Swarm.Analysis.Traces;
using Swarm.Dashboard.Campaigns;
using Swarm.Dashboard.Components;
using Swarm.Dashboard.Display;
using Swarm.Dashboard.Graphs;
using Swarm.Dashboard.Pages;
using Swarm.Sdk;

namespace Swarm.Dashboard;

/// <summary>Renders self-contained files with the dashboard's components.</summary>
public static class Documents
{
    /// <summary>The HTML report of a campaign: findings, charts, definition, statistics and activities.</summary>
    /// <param name="agentFlag">What a suggested command needs to reach the same swarm.</param>
    public static async Task<string> ReportAsync(
        SwarmClient client, CampaignTrace trace, string agentFlag, CancellationToken cancellationToken)
    {
        Overview overview = await Overview.ReadAsync(
            client, new CampaignView(trace, isLinked: false), new OverviewOptions(), agentFlag, cancellationToken);
        return await Html.RenderDocumentAsync<ReportPage>(
            overview with { Definition = await client.ReadDefinitionAsync(trace.Id, cancellationToken) });
    }

    /// <summary>A diagram as an SVG document.</summary>
    public static async Task<string> SvgAsync(Diagram diagram, CampaignTrace trace) =>
        await Html.RenderAsync<Dag>((new CampaignView(trace, isLinked: false), DiagramLayout.Of(diagram))) + "\n";
}
