using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Findings;

/// <summary>Reports the attempts that were lost because their automatic request was too small.</summary>
internal static class UndersizedRule
{
    internal const string Id = "undersized";

    internal static IEnumerable<Finding> Find(AnalysisScope scope)
    {
        (TracedActivity Of, TracedAttempt Attempt)[] killed =
        [
            .. from activity in scope.Trace.Activities
               where activity.Definition.Ceiling != default
               from attempt in activity.Attempts
               where attempt.WasUndersized(activity)
               orderby attempt.EndedMicros
               select (activity, attempt),
        ];
        if (killed is not [var (first, earliest), ..])
        {
            yield break;
        }

        int[] activities = [.. killed.Select(one => one.Of.Index).Distinct()];
        (long memoryBytes, long limitMicros) = earliest.RequestOf(first);
        string limit = earliest.Code == ErrorCode.OutOfMemory
            ? Quantities.Bytes(memoryBytes) : Quantities.Duration(limitMicros);
        yield return new Finding(
            Id, Severity.Warning, $"{scope.Subject(activities)} needed more than earlier runs suggested")
        {
            Evidence = $"{AnalysisScope.Quoted(first.Name)} was killed at its automatic limit of {limit}",
            Details = ["The next attempt gets the declared request, and later requests allow for the kill."],
            Activities = activities,
            Agent = earliest.Agent,
            Attempt = earliest.Number,
            Micros = earliest.EndedMicros,
            WastedAttempts = killed.Length,
            BadputMicros = killed.Sum(one => one.Attempt.BusyMicros(0)),
            NextSteps = [new("If the step's needs depend on more than the size of its input, remove .AutoSize()")],
        };
    }
}
