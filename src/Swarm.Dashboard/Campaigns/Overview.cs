using Swarm.Analysis.Client;
using Swarm.Analysis.Findings;
using Swarm.Analysis.Prediction;
using Swarm.Analysis.Traces;
using Swarm.Dashboard.Charts;
using Swarm.Dashboard.Graphs;
using Swarm.Sdk;

namespace Swarm.Dashboard.Campaigns;

/// <summary>What the first view of a campaign and its report show.</summary>
public sealed record Overview(
    CampaignView View, OverviewOptions Options, CampaignAnalysis Analysis,
    IReadOnlyList<SwarmHistory.MemberEvent> Members)
{
    public DiagramLayout Layout { get; } = View.LayoutFor(Options.Graph);

    public GanttChart Gantt { get; } =
        Options.IsZoomed ? new GanttChart(View.Trace, View.CriticalPath, Options.WindowOf(View.Trace)) : View.Gantt;

    /// <summary>The expected end; null if the campaign has ended or too little is known.</summary>
    public EndEstimate? End { get; init; }

    /// <summary>How the campaign was started. Only the report reads it.</summary>
    public CampaignDefinition Definition { get; init; } = CampaignDefinition.Unknown;

    internal static async Task<Overview> ReadAsync(
        SwarmClient client, CampaignView view, OverviewOptions options, string agentFlag,
        CancellationToken cancellationToken)
    {
        if (view.Analyzed is not var (analysis, context) || await client.IsOutdatedAsync(context, cancellationToken)
            || await client.HasOtherWaitsAsync(view.Trace, context, cancellationToken))
        {
            context = await client.ReadAnalysisContextAsync(view.Trace, cancellationToken);
            view.Baselines = context.Baselines;
            analysis = await AnalyzeAsync(view, options, context with { AgentFlag = agentFlag }, cancellationToken);

            // Every swarm has a membership event, so a context without one is incomplete and is read again.
            view.Analyzed = context.MemberEvents.Count > 0 ? new(analysis, context) : null;
        }

        // Only those who may read a campaign's messages may read what its owner's earlier runs measured.
        Predictions predictions = view.Trace.State.IsFinal() || !view.Trace.HasMessages ? Predictions.None
            : await client.ReadPredictionsAsync(view.Trace, cancellationToken);
        return new Overview(view, options, analysis, context.MemberEvents)
        {
            End = context.IsStalled ? null : predictions.EstimateEnd(view.Trace),
        };
    }

    // Each part is a pass over all activities, so they use the available cores.
    private static async Task<CampaignAnalysis> AnalyzeAsync(
        CampaignView view, OverviewOptions options, AnalysisContext context, CancellationToken cancellationToken)
    {
        CampaignAnalysis? analysis = null;
        Func<object>[] parts =
        [
            () => analysis = CampaignAnalyzer.Analyze(view.Trace, context), () => view.Statistics,
            () => view.LayoutFor(options.Graph), () => view.Gantt,
        ];
        await Parallel.ForEachAsync(parts, cancellationToken, (part, _) =>
        {
            part();
            return ValueTask.CompletedTask;
        });
        return analysis!;
    }
}
