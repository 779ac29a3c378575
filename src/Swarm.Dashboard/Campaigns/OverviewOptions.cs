using Swarm.Analysis.Traces;
using Swarm.Dashboard.Charts;
using Swarm.Dashboard.Display;

namespace Swarm.Dashboard.Campaigns;

/// <summary>What the URL of a campaign's overview selects.</summary>
/// <param name="Graph"><c>activities</c>, <c>kinds</c>, or empty to decide by the campaign's size.</param>
/// <param name="FromSeconds">The start of the Gantt chart after the submission; null for the submission.</param>
/// <param name="ToSeconds">Its end; null for the campaign's end.</param>
public sealed record OverviewOptions(string Graph = "", double? FromSeconds = null, double? ToSeconds = null)
{
    private const long MinWindowMicros = 1000;

    public bool IsZoomed => FromSeconds is not null || ToSeconds is not null;

    public string UrlOf(CampaignTrace trace) => Urls.Campaign(trace.Id).With("graph", Graph)
        .With("from", FromSeconds?.ToString("0.###")).With("to", ToSeconds?.ToString("0.###"));

    /// <summary>The selected window, within the campaign's duration.</summary>
    public TimeWindow WindowOf(CampaignTrace trace)
    {
        double length = Math.Max(MinWindowMicros, trace.UntilMicros - trace.SubmittedMicros);
        double from = Math.Clamp(FromSeconds * 1e6 ?? 0, 0, length - MinWindowMicros);
        double to = Math.Clamp(ToSeconds * 1e6 ?? length, Math.Min(from + MinWindowMicros, length), length);
        return new TimeWindow(trace.SubmittedMicros + (long)from, trace.SubmittedMicros + (long)to);
    }

    /// <summary>The options for a window whose ends are given as fractions of the current one.</summary>
    public OverviewOptions Zoom(CampaignTrace trace, double from, double to)
    {
        TimeWindow window = WindowOf(trace);
        (double start, double length) = ((window.FromMicros - trace.SubmittedMicros) / 1e6, window.LengthMicros / 1e6);
        return this with { FromSeconds = Math.Max(0, start + (from * length)), ToSeconds = start + (to * length) };
    }
}
