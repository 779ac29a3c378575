using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Findings;

/// <summary>Reports completed activities whose outputs are lost, or that ended with a warning.</summary>
internal static class ResultRule
{
    internal const string Lost = "outputs-lost";
    internal const string Warned = "completed-with-warning";

    private const int MaxFindings = 20;

    internal static IEnumerable<Finding> Find(AnalysisScope scope) => FindLost(scope).Concat(FindWarnings(scope));

    private static IEnumerable<Finding> FindLost(AnalysisScope scope) =>
        from file in scope.Context.LostOutputs
        group file by file.Agent into lost
        let names = lost.Select(file => file.Activity).ToHashSet()
        let activities = scope.Trace.Activities.Where(one => names.Contains(one.Name))
            .Select(one => one.Index).ToArray()
        where activities.Length > 0
        let site = TracedAttempt.SiteOf(lost.Key)
        select new Finding(
            Lost,
            Severity.Warning,
            $"The outputs of {scope.Subject(activities)} " + (site is null
                ? $"are lost with agent {AnalysisScope.Quoted(lost.Key)}"
                : $"are neither at this site nor at site {AnalysisScope.Quoted(site)}"))
        {
            Origin = FaultOrigin.Agent,
            Agent = lost.Key,
            Evidence = AnalysisScope.Line(
                $"no running agent holds the file '{lost.First().File.Path}' of '{lost.First().Activity}'"),
            Details = ["They cannot be fetched until their agent is back or they are made again."],
            Activities = activities,
            NextSteps =
            [
                scope.Step("List all lost outputs", $"data ls {scope.Trace.Id}"),
                scope.RetryStep("Make them again"),
            ],
        };

    private static IEnumerable<Finding> FindWarnings(AnalysisScope scope) => scope.Trace.Activities
        .Where(one => one is { State: ActivityState.Completed, Message.Length: > 0 })
        .GroupBy(KindOfWarning).OrderByDescending(same => same.Count()).Take(MaxFindings)
        .Select(same => Describe(scope, [.. same]));

    // The leftovers of a step are one finding, whatever their names.
    private static string KindOfWarning(TracedActivity activity) => string.Join(
        '\n',
        activity.Message.Split('\n').Select(line => Leftovers.IsWarning(line) ? activity.Definition.Kind.Name : line));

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
                .. warned.Where(one => Leftovers.AreKept(one.Message)).Take(1)
                    .Select(_ => scope.Step("Fetch those files", Leftovers.FetchArguments(scope.Trace.Id))),
                scope.ActivityStep("See its command and outputs", "show", warned[0]),
            ],
        };
    }
}
