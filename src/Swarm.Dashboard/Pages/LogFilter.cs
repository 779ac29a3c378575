using Swarm.Analysis.Traces;
using Swarm.Dashboard.Display;

namespace Swarm.Dashboard.Pages;

/// <summary>What a page of a campaign's log looks for, and where it begins.</summary>
/// <param name="Search">Plain text, matched in any case; empty for every line.</param>
/// <param name="Step">Empty for all steps.</param>
/// <param name="From">The index of the first activity.</param>
/// <param name="Skip">How many matching lines of that activity earlier pages have shown.</param>
public sealed record LogFilter(
    string Search = "", string Step = "", bool IsFailedOnly = false, int From = 0, int Skip = 0)
{
    public bool Selects(TracedActivity activity) => (Step.Length == 0 || activity.Definition.Kind.Name == Step)
        && (!IsFailedOnly || activity.State == ActivityState.Failed);

    public string UrlIn(string campaign) => $"{Urls.Campaign(campaign)}/log"
        .With("q", Search).With("kind", Step).With("state", IsFailedOnly ? "failed" : null)
        .With("from", From > 0 ? From : null).With("skip", Skip > 0 ? Skip : null);
}
