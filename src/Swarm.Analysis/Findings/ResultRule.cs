using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Findings;

/// <summary>Reports completed activities whose outputs are away or lost, or that ended with a warning.</summary>
internal static class ResultRule
{
    internal const string Away = "outputs-away";
    internal const string Lost = "outputs-lost";
    internal const string Warned = "completed-with-warning";

    private const int MaxFindings = 20;

    internal static IEnumerable<Finding> Find(AnalysisScope scope) => FindMissing(scope).Concat(FindWarnings(scope));

    // The trace may be older than the context.
    private static IEnumerable<Finding> FindMissing(AnalysisScope scope) => scope.Context.MissingResults
        .Where(one => one.Index >= 0 && one.Index < scope.Trace.Activities.Count)
        .GroupBy(one => one.Cause).Take(MaxFindings)
        .Select(same => Describe(scope, same.First(), [.. same.Select(one => one.Index)]));

    private static Finding Describe(AnalysisScope scope, MissingResult first, int[] activities) => new(
        first.IsLost ? Lost : Away,
        Severity.Warning,
        $"The outputs of {scope.Subject(activities)} are {first.Whereabouts}")
    {
        Origin = FaultOrigin.Agent,
        Agent = first.Agent,
        Evidence = AnalysisScope.Line($"no running agent holds all outputs of '{first.Activity}'"),
        Details =
        [
            first.IsLost ? "No agent that could still return has them, so they have to be made again."
                : "They can be fetched when their holder is back. If it is gone for good, make them again.",
            .. first.IsUnplaceable
                ? ["No running agent fits their activity, so change its placement or needs first."]
                : Array.Empty<string>(),
        ],
        Activities = activities,
        NextSteps =
        [
            scope.Step("List them", $"data ls {scope.Trace.Id}"),
            .. first.Awaited.Select(holder => new NextStep($"Bring '{Printable.Of(holder)}' back")),
            first.CanRetry ? scope.RetryStep("Make them again")
            : first.IsOwnerRefused
                ? scope.Step("Its owner's signature is no longer accepted, so run a new campaign", "campaign run FILE")
            : scope.ResumeStep(),
        ],
    };

    private static IEnumerable<Finding> FindWarnings(AnalysisScope scope) => scope.Trace.Activities
        .Where(one => one is { State: ActivityState.Completed, Message.Length: > 0 })
        .GroupBy(KindOfWarning).OrderByDescending(same => same.Count()).Take(MaxFindings)
        .Select(same => Describe(scope, [.. same]));

    // The leftovers of a step are one finding, whatever their names.
    private static string KindOfWarning(TracedActivity activity) => string.Join(
        '\n',
        activity.Message.Split('\n')
            .Select((line, index) => index == activity.Facts.LeftoverLine ? activity.Definition.Kind.Name : line));

    private static Finding Describe(AnalysisScope scope, TracedActivity[] warned)
    {
        int[] indexes = [.. warned.Select(one => one.Index)];
        string[] lines = [.. warned[0].Message.Split('\n').Select(AnalysisScope.Line)];
        return new Finding(Warned, Severity.Warning, $"{scope.Subject(indexes)} completed with a warning")
        {
            Evidence = lines[0],
            Details = lines[1..],
            Activities = indexes,
            Micros = warned[0].SinceMicros,
            NextSteps =
            [
                .. warned.Where(one => one.Facts is { AreLeftoversKept: true, LeftoverLine: not null }).Take(1)
                    .Select(_ => scope.Step("Fetch those files", Leftovers.FetchArguments(scope.Trace.Id))),
                scope.ActivityStep("See its command and outputs", "show", warned[0]),
            ],
        };
    }
}
