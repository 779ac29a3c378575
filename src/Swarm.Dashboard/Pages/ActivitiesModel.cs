using Swarm.Analysis.Provenance;
using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.Dashboard.Campaigns;
using Swarm.Dashboard.Display;

namespace Swarm.Dashboard.Pages;

/// <summary>The list of a campaign's activities with its filters, each of which is empty if it is not set.</summary>
public sealed record ActivitiesModel(
    CampaignView View, string Search, string State, string Agent, string Kind, string Sort, int Page)
{
    public MetadataFilter Where { get; init; } = MetadataFilter.None;

    /// <summary>The campaign's metadata; null without a condition, and while it is being read.</summary>
    public Fetched<CampaignMetadata>? Metadata { get; init; }

    public string Url => Urls.Activities(View.Trace.Id).With("q", Search).With("where", Where.Text)
        .With("state", State).With("agent", Agent).With("kind", Kind).With("sort", Sort);

    /// <summary>Why the condition may miss activities; null if it does not.</summary>
    public string? Gap => Where.Condition is null ? Where.Problem : Metadata switch
    {
        null => "The metadata is being read.",
        { Value: { } read } => read.Searched >= View.Trace.Activities.Count ? null
            : $"Only the first {Quantities.Activities(read.Searched)} were searched for the metadata.",
        _ => Metadata.Error,
    };

    public IEnumerable<string> Agents => View.Trace.Activities.SelectMany(activity => activity.Attempts)
        .Select(attempt => attempt.Agent).Distinct().Order(StringComparer.Ordinal);

    public (IEnumerable<TracedActivity> Items, Paged Page) Select()
    {
        string search = Search.Trim();
        TracedActivity[] matching =
        [
            .. View.Trace.Activities.Where(activity => (State.Length == 0 || StateStyle.Selects(State, activity))
                && (Kind.Length == 0 || activity.Definition.Kind.Name == Kind)
                && (Agent.Length == 0 || activity.Attempts.Any(attempt => attempt.Agent == Agent))
                && (!Where.IsSet || HasMetadata(activity))
                && activity.Name.Contains(search, StringComparison.OrdinalIgnoreCase)),
        ];
        IEnumerable<TracedActivity> sorted = Sort switch
        {
            "time" => matching.OrderByDescending(activity => activity.Latest?.BusyMicros(View.Trace.UntilMicros)),
            "memory" => matching.OrderByDescending(activity => activity.Latest?.Figures?.Usage.PeakMemoryBytes),
            "attempts" => matching.OrderByDescending(activity => activity.Attempts.Count),
            _ => matching,
        };
        Paged page = Paged.Nearest(Page, matching.Length);
        return (sorted.Skip(page.Skipped).Take(Paged.Size), page);
    }

    private bool HasMetadata(TracedActivity activity) =>
        Where.Condition is (string key, string value) && Metadata?.Value?.Has(activity.Index, key, value) == true;
}
