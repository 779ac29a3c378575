using Swarm.Sdk.Views;

namespace Swarm.Analysis.Findings;

/// <summary>Finds out from an activity's explanation why no linked site takes it.</summary>
internal static class SiteWaitRule
{
    internal const string Busy = "site-busy";
    internal const string Refuses = "site-refuses";

    // The shortest wait comes first, because one site that takes the activity is enough.
    private static readonly (WaitKind Kind, string Id, string Problem)[] s_rules =
    [
        (WaitKind.Site, Busy, "has not taken the work yet"),
        (WaitKind.SiteQuota, SiteRule.Quota, "accepts no more work this hour"),
        (WaitKind.UnreachableSite, SiteRule.Unreachable, "is unreachable"),
        (WaitKind.UnlinkedSite, SiteRule.Unlinked, "is not linked"),
        (WaitKind.RefusingSite, Refuses, "cannot take the work"),
    ];

    /// <summary>The rule with the sentence that shows it; null if no wait is for a site.</summary>
    internal static (WaitRule Rule, string Evidence)? Of(Explanation explanation) =>
    (
        from rule in s_rules
        from one in explanation.Waits
        where one.Wait.Kind == rule.Kind
        select ((WaitRule, string)?)(RuleFor(rule.Id, rule.Problem, one.Wait), one.Reason)
    ).FirstOrDefault();

    private static WaitRule RuleFor(string id, string problem, Wait wait) =>
        new(id, wait.Kind, $"site '{wait.Subject}' {problem}", AdviceFor(id), id is SiteRule.Unlinked or Refuses)
        {
            Site = wait.Subject,
            IsWarning = id is SiteRule.Unreachable or SiteRule.Quota,
        };

    private static string AdviceFor(string id) => id switch
    {
        Refuses => "Change the activity's .Needs(…), .On(…) or plugin, or ask that site's operator to accept it",
        Busy => "Wait, or ask that site's operator for more cores",
        _ => SiteRule.AdviceFor(id),
    };
}
