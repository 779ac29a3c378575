using Swarm.Analysis.Client;
using Swarm.Analysis.Findings;
using Swarm.Analysis.Traces;
using Swarm.Dashboard.Charts;
using Swarm.Dashboard.Graphs;
using Swarm.Sdk;

namespace Swarm.Dashboard.Campaigns;

/// <summary>What the first view of a campaign and its report show.</summary>
public sealed record Overview(
    CampaignView View, OverviewOptions Options, CampaignAnalysis Analysis, IReadOnlyList<SwarmHistory.MemberEvent> Members)
{
    public DiagramLayout Layout { get; } = View.LayoutFor(Options.Graph);

    public GanttChart Gantt { get; } =
        Options.IsZoomed ? new GanttChart(View.Trace, View.CriticalPath, Options.WindowOf(View.Trace)) : View.Gantt;

    internal static async Task<Overview> ReadAsync(
        SwarmClient client, CampaignView view, OverviewOptions options, string agentFlag,
        CancellationToken cancellationToken)
    {
        (CampaignAnalysis analysis, AnalysisContext context) = view.Analyzed ??= await AnalyzeAsync();
        return new Overview(view, options, analysis, context.MemberEvents);

        async Task<Tuple<CampaignAnalysis, AnalysisContext>> AnalyzeAsync()
        {
            AnalysisContext read = await client.ReadAnalysisContextAsync(view.Trace, cancellationToken);
            return new(CampaignAnalyzer.Analyze(view.Trace, read with { AgentFlag = agentFlag }), read);
        }
    }
}
