using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Findings;

/// <summary>Reports the activities that a user canceled.</summary>
internal static class CanceledRule
{
    internal const string Id = "canceled";

    internal static IEnumerable<Finding> Find(AnalysisScope scope)
    {
        TracedActivity[] canceled =
            [.. scope.Trace.Activities.Where(one => one is { State: ActivityState.Canceled, IsExcused: false })
                .OrderBy(one => one.SinceMicros)];
        if (canceled.Length == 0)
        {
            yield break;
        }

        int[] indexes = [.. canceled.Select(activity => activity.Index)];
        TracedAttempt[] interrupted = [.. canceled.Select(activity => activity.Latest).OfType<TracedAttempt>()
            .Where(attempt => attempt.Outcome() == AttemptOutcome.Canceled)];
        Finding finding = new(
            Id, Severity.Warning, $"{scope.Subject(indexes)} {(indexes.Length == 1 ? "was" : "were")} canceled")
        {
            Evidence = canceled[0].Message.Length > 0 ? AnalysisScope.Line(canceled[0].Message)
                : scope.Trace.HasMessages ? "no reason was given" : $"error code {ErrorCode.Canceled}",
            Activities = indexes,
            Micros = canceled[0].SinceMicros,
            WastedAttempts = interrupted.Length,
            BadputMicros = interrupted.Sum(attempt => attempt.BusyMicros(0)),
            NextSteps = [scope.RetryStep("Run what did not succeed again")],
        };
        yield return scope.WithBlocked(finding, indexes);
    }
}
