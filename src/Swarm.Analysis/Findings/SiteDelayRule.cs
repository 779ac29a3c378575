using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.Sdk.Views;

namespace Swarm.Analysis.Findings;

/// <summary>Reports the attempts at linked sites that an outage or a quota delays, or that reported late.</summary>
internal static class SiteDelayRule
{
    internal const string LateResult = "site-late-result";

    // Longer than a link may be silent before it counts as down.
    private const long LateMicros = 10_000_000;

    internal static IEnumerable<Finding> Find(AnalysisScope scope) =>
        [.. OfOutages(scope), .. OfQuotas(scope), .. OfLateResults(scope)];

    /// <summary>Whether this rule accounts for the slowness of an open attempt.</summary>
    internal static bool Explains(AnalysisScope scope, TracedActivity activity) =>
        UnreachableHolderOf(scope, activity) is not null || QuotaNoteOf(scope, activity) is not null;

    private static SiteStatus? UnreachableHolderOf(AnalysisScope scope, TracedActivity activity) =>
        activity.Latest is { IsOpen: true, Site: { } name }
            ? scope.Context.Sites.FirstOrDefault(site => site.Name == name && site.State == "unreachable") : null;

    private static string? QuotaNoteOf(AnalysisScope scope, TracedActivity activity) =>
        activity is { State: ActivityState.StagingIn, Latest.Site: not null }
            ? scope.Context.Explanations.GetValueOrDefault(activity.Index)?.Waits
                .FirstOrDefault(one => one.Wait.Kind == WaitKind.SiteQuota).Reason
            : null;

    private static IEnumerable<Finding> OfOutages(AnalysisScope scope)
    {
        foreach (var held in scope.Trace.Activities.Where(one => UnreachableHolderOf(scope, one) is not null)
            .GroupBy(one => UnreachableHolderOf(scope, one)!))
        {
            SiteStatus site = held.Key;
            int[] activities = [.. held.Select(one => one.Index)];
            long silent = (long)(site.HeardAgo?.TotalMicroseconds ?? 0);
            string limit = Quantities.Duration((long)site.Quota.ReclaimAfter.TotalMicroseconds);
            Finding finding = new(
                SiteRule.Unreachable,
                Severity.Warning,
                $"Site {AnalysisScope.Quoted(site.Name)} is unreachable and holds {scope.Subject(activities)}")
            {
                Origin = FaultOrigin.Swarm,
                Agent = held.First().Latest!.Agent,
                Evidence = AnalysisScope.Line(
                    $"last heard {Quantities.Duration(silent)} ago" + (site.Note.Length > 0 ? $"; {site.Note}" : "")),
                Details =
                [
                    "If only the link is down, the work continues there, and its results arrive when the link is back.",
                    $"After an outage of {limit}, the work is taken back and queued again, unless its lease is longer.",
                ],
                Activities = activities,
                Micros = scope.Now - silent,
                NextSteps = [scope.SitesStep(), new NextStep(SiteRule.AdviceFor(SiteRule.Unreachable))],
            };
            yield return scope.WithBlocked(finding, activities);
        }
    }

    private static IEnumerable<Finding> OfQuotas(AnalysisScope scope)
    {
        foreach (var waiting in scope.Trace.Activities
            .Where(one => QuotaNoteOf(scope, one) is not null && UnreachableHolderOf(scope, one) is null)
            .OrderBy(one => one.SinceMicros).GroupBy(one => one.Latest!.Site!))
        {
            TracedActivity first = waiting.First();
            int[] activities = [.. waiting.Select(one => one.Index)];
            Finding finding = new(
                SiteRule.Quota,
                scope.Now - first.SinceMicros >= StallRule.StallMicros ? Severity.Warning : Severity.Info,
                $"{scope.Subject(activities)} {(activities.Length == 1 ? "waits" : "wait")} for the quota at site "
                + AnalysisScope.Quoted(waiting.Key))
            {
                Origin = FaultOrigin.Swarm,
                Agent = first.Latest!.Agent,
                Attempt = first.Latest.Number,
                Evidence = AnalysisScope.Line(QuotaNoteOf(scope, first)!),
                Details = ["All campaigns of your site share that quota."],
                Activities = activities,
                Micros = first.SinceMicros,
                NextSteps = [scope.SitesStep(), new NextStep(SiteRule.AdviceFor(SiteRule.Quota))],
            };
            yield return scope.WithBlocked(finding, activities);
        }
    }

    // A campaign's history has no record of an outage that ended before the work was taken back, only of its effect.
    private static IEnumerable<Finding> OfLateResults(AnalysisScope scope) =>
        from activity in scope.Trace.Activities
        from attempt in activity.Attempts
        where attempt is { ReportDelayMicros: >= LateMicros, Figures.RunMicros: > 0, Site: not null }
        orderby attempt.ReportDelayMicros descending
        group (activity.Index, Attempt: attempt) by attempt.Site into late
        let worst = late.First().Attempt
        let activities = late.Select(one => one.Index).Distinct().ToArray()
        select new Finding(
            LateResult,
            Severity.Info,
            $"Site {AnalysisScope.Quoted(late.Key!)} reported the end of {scope.Subject(activities)} late")
        {
            Origin = FaultOrigin.Swarm,
            Agent = worst.Agent,
            Attempt = worst.Number,
            Evidence = $"the result arrived {Quantities.Duration(worst.ReportDelayMicros)} later than the start and "
                + "the run time imply",
            Details = ["The link was down, its files took that long to arrive, or that site restarted the work."],
            Activities = activities,
            Micros = worst.EndedMicros - worst.ReportDelayMicros,
            NextSteps = [scope.SitesStep()],
        };
}
