using Swarm.Analysis.Traces;
using Swarm.Dashboard.Campaigns;
using Swarm.Dashboard.Display;

namespace Swarm.Dashboard.Pages;

/// <summary>The list of a campaign's activities with its filters, each of which is empty if it is not set.</summary>
public sealed record ActivitiesModel(
    CampaignView View, string Search, string State, string Agent, string Kind, string Sort, int Page)
{
    public string Url => $"{Urls.Campaign(View.Trace.Id)}/activities"
        .With("q", Search).With("state", State).With("agent", Agent).With("kind", Kind).With("sort", Sort);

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
}
