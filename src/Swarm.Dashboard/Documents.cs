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
    /// <summary>The HTML report of a campaign: findings, graph, Gantt chart, statistics and data flows.</summary>
    /// <param name="agentFlag">What a suggested command needs to reach the same swarm.</param>
    public static async Task<string> ReportAsync(
        SwarmClient client, CampaignTrace trace, string agentFlag, CancellationToken cancellationToken) =>
        await Html.RenderDocumentAsync<ReportPage>(await Overview.ReadAsync(
            client, new CampaignView(trace, isLinked: false), new OverviewOptions(), agentFlag, cancellationToken));

    /// <summary>A diagram as an SVG document.</summary>
    public static async Task<string> SvgAsync(Diagram diagram, CampaignTrace trace) =>
        await Html.RenderAsync<Dag>((new CampaignView(trace, isLinked: false), DiagramLayout.Of(diagram))) + "\n";
}
