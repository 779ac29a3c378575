using Swarm.Analysis.Findings;
using Swarm.Analysis.Prediction;
using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.Dashboard.Charts;
using Swarm.Dashboard.Display;
using Swarm.Dashboard.Graphs;

namespace Swarm.Dashboard.Campaigns;

/// <summary>A snapshot of a campaign with what is derived from it, each part on first use. Thread-safe.</summary>
public sealed class CampaignView
{
    // With more activities, a node for each kind is easier to read.
    private const int MaxExpandedByDefault = 40;

    private readonly Lazy<DiagramLayout> _expanded;
    private readonly Lazy<DiagramLayout> _collapsed;

    /// <param name="isLinked">Whether its pages link to the dashboard, which a report and a graph file do not.</param>
    public CampaignView(CampaignTrace trace, bool isLinked)
        : this(
            trace,
            isLinked,
            new(() => DiagramLayout.Of(Diagram.Expanded(trace))),
            new(() => DiagramLayout.Of(Diagram.Collapsed(trace))))
    {
    }

    private CampaignView(
        CampaignTrace trace, bool isLinked, Lazy<DiagramLayout> expanded, Lazy<DiagramLayout> collapsed) =>
        (Trace, IsLinked, _expanded, _collapsed) = (trace, isLinked, expanded, collapsed);

    public CampaignTrace Trace { get; }

    public bool IsLinked { get; }

    public bool CanExpand => Diagram.CanExpand(Trace);

    public StateCounts Counts => field ??= StateCounts.Of(Trace.Activities);

    /// <summary>The counts of each step, in the order in which the author added them.</summary>
    public IReadOnlyList<(string Name, StateCounts Counts)> Steps => field ??=
    [
        .. StepOrder.Of(Trace.Activities, one => (one.Name, one.Definition.Kind.Plugin))
            .GroupBy(one => one.Definition.Kind.Name).Select(step => (step.Key, StateCounts.Of(step))),
    ];

    public IReadOnlyList<TracedActivity> CriticalPath => field ??= Analysis.Traces.CriticalPath.Of(Trace);

    public CampaignStatistics Statistics => field ??= CampaignStatistics.Of(Trace, Baselines);

    public IReadOnlyList<BoxPlot> RunTimes => field ??= BoxPlot.Of(Trace);

    public StepColors Colors => field ??= new StepColors(Trace);

    public IReadOnlyList<DataFlow> Flows => field ??= DataFlow.Of(Trace);

    /// <summary>The Gantt chart of the whole campaign.</summary>
    public GanttChart Gantt => field ??= new GanttChart(Trace, CriticalPath, new OverviewOptions().WindowOf(Trace));

    /// <summary>The other runs and the metadata, as the latest request for a page found them.</summary>
    internal CampaignContext Context { get; set; } = CampaignContext.None;

    /// <summary>What earlier campaigns measured. It is set before <see cref="Statistics"/> is used.</summary>
    internal IReadOnlyDictionary<ActivityKind, KindPrediction>? Baselines { get; set; }

    /// <summary>The analysis with its context, once it has been read.</summary>
    internal Tuple<CampaignAnalysis, AnalysisContext>? Analyzed { get; set; }

    /// <summary>A later snapshot of the same campaign, which keeps the layouts unless it has grown.</summary>
    public CampaignView With(CampaignTrace later) => later.Activities.Count == Trace.Activities.Count
        ? new(later, IsLinked, _expanded, _collapsed)
        : new(later, IsLinked);

    /// <summary>The layout for a value of <see cref="OverviewOptions.Graph"/>.</summary>
    public DiagramLayout LayoutFor(string graph) =>
        graph != "kinds" && (graph == "activities" || Trace.Activities.Count <= MaxExpandedByDefault) && CanExpand
            ? _expanded.Value : _collapsed.Value;

    public string? UrlOf(TracedActivity activity, TracedAttempt? attempt = null) => !IsLinked ? null
        : Urls.Activity(Trace.Id, activity.Index).With("attempt", attempt == activity.Latest ? null : attempt?.Number);

    public string? UrlOf(Diagram.Node node) =>
        node.IsGroup ? UrlOfActivities("kind", node.Kind) : UrlOf(Trace.Activities[node.Members[0]]);

    /// <summary>The list of activities with one filter.</summary>
    public string? UrlOfActivities(string filter, string? value) =>
        IsLinked ? $"{Urls.Campaign(Trace.Id)}/activities".With(filter, value) : null;
}
