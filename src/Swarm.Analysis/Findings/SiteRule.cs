using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Findings;

/// <summary>Reports the attempts and outputs that were lost at linked sites, once for each site and cause.</summary>
internal static class SiteRule
{
    internal const string Unreachable = "site-unreachable";
    internal const string Unlinked = "site-unlinked";
    internal const string Quota = "site-quota";
    internal const string Returned = "site-returned-work";

    internal static List<Finding> Find(AnalysisScope scope, List<Setback> setbacks)
    {
        IEnumerable<Loss> returned =
            from setback in setbacks
            where setback is { Attempt.Site: not null, Code: ErrorCode.JobLost }
            select new Loss(
                setback.Activity, setback.Attempt!, new(setback.Micros, setback.Message, setback.Facts.Cause), setback);
        IEnumerable<Loss> withdrawn =
            from activity in scope.Trace.Activities
            from attempt in activity.Attempts
            where IsWithdrawn(attempt)
            select new Loss(activity, attempt, attempt.Withdrawal!, null);
        return
        [
            .. returned.Concat(withdrawn).OrderBy(loss => loss.Why.Micros)
                .GroupBy(loss => (loss.Attempt.Site, Rule: RuleOf(loss.Why.Cause)))
                .Select(group => Describe(scope, group.Key.Rule, [.. group])),
        ];
    }

    /// <summary>Whether an outage or an unlink of its site cost a completed attempt its outputs.</summary>
    internal static bool IsWithdrawn(TracedAttempt attempt) =>
        attempt is { Withdrawal: { } why, Site: not null } && RuleOf(why.Cause) != Returned;

    internal static string AdviceFor(string rule) => rule switch
    {
        Unreachable => "Ask your operator to check the network and the agents of that site",
        Unlinked => "Ask your operator to link the site again, or run the work elsewhere",
        Quota => "Wait for the quota, or ask that site's operator to raise it with 'swarm site set'",
        _ => "If it happens again, ask your operator about that site",
    };

    private static string RuleOf(StatusCause cause) => cause switch
    {
        StatusCause.SiteUnreachable => Unreachable,
        StatusCause.SiteUnlinked => Unlinked,
        StatusCause.SiteQuota => Quota,
        _ => Returned,
    };

    private static Finding Describe(AnalysisScope scope, string rule, Loss[] losses)
    {
        Setback[] setbacks = [.. losses.Select(loss => loss.Setback).OfType<Setback>()];
        Array.ForEach(setbacks, setback => setback.IsExplained = true);
        int[] failed = Setback.ActivitiesOf(setbacks.Where(setback => setback.IsFinal));
        int[] requeued = Setback.ActivitiesOf(setbacks.Where(setback => !setback.IsFinal));
        int[] producers = [.. losses.Where(one => one.Setback is null).Select(one => one.Activity.Index).Distinct()];
        int[] affected = [.. losses.Select(loss => loss.Activity.Index).Distinct()];
        Loss first = losses[0];
        string site = AnalysisScope.Quoted(first.Attempt.Site!);
        string when = scope.When(first.Why.Micros);
        string title = rule switch
        {
            Unreachable => $"Site {site} was unreachable, and its work was taken back {when}",
            Unlinked => $"Site {site} was unlinked {when}",
            Quota => $"The hourly quota at site {site} was used up {when}",
            _ => $"Work for site {site} came back without a result {when}",
        };
        Finding finding = new(rule, failed.Length > 0 ? Severity.Error : Severity.Warning, title)
        {
            Origin = FaultOrigin.Swarm,
            Agent = first.Attempt.Agent,
            Evidence = first.Setback?.EvidenceOf(first.Setback.Diagnosis) ?? AnalysisScope.Line(first.Why.Message),
            Details = [scope.Recovery(affected), .. scope.Trace.HasMessages ? [] : new[] { AnalysisScope.NoMessage }],
            Activities = affected,
            Attempt = first.Attempt.Number,
            Micros = first.Why.Micros,
            WastedAttempts = losses.Length,
            BadputMicros = losses.Sum(loss => loss.Attempt.BusyMicros(0)),
            Consequences =
            [
                .. scope.Effect(requeued, "was queued again", "were queued again"),
                .. scope.Effect(producers, "lost its outputs", "lost their outputs"),
                .. scope.Effect(failed, "failed as a result", "failed as a result"),
            ],
            NextSteps =
            [
                scope.SitesStep(),
                .. scope.Trace.State == ActivityState.Completed ? [] : new[] { new NextStep(AdviceFor(rule)) },
                .. failed.Length == 0 ? [] : new[] { scope.RetryStep("Run the failed activities again") },
            ],
        };
        return scope.WithBlocked(finding, failed);
    }

    /// <summary>An attempt that ended without a result or, if it is no setback, whose result was withdrawn.</summary>
    private sealed record Loss(TracedActivity Activity, TracedAttempt Attempt, Withdrawal Why, Setback? Setback);
}
