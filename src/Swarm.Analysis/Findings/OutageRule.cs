namespace Swarm.Analysis.Findings;

/// <summary>Reports the activities that wait for an unreachable host, a server or disk space.</summary>
internal static class OutageRule
{
    internal const string Waiting = "waiting";

    // StallRule explains the work that no agent can run.
    internal static IEnumerable<Finding> Find(AnalysisScope scope) =>
        from wait in scope.Context.Waits
        where wait.Remedy.Length > 0 && wait.Reason.Contains("waiting until", StringComparison.Ordinal)
        from first in scope.Trace.Activities.Where(one => one.Name == wait.Activity).Take(1)
        where !first.State.IsFinal()
        let title = $"{wait.Subject} {(wait.Count == 1 ? "waits" : "wait")} for an outage to end"
        select scope.WithBlocked(
            new Finding(Waiting, Severity.Warning, title)
            {
                Origin = FaultOrigin.Swarm,
                Evidence = AnalysisScope.Line(wait.Reason),
                Activities = [first.Index],
                Micros = first.SinceMicros,
                NextSteps =
                    [new NextStep(AnalysisScope.Line(char.ToUpperInvariant(wait.Remedy[0]) + wait.Remedy[1..]))],
            },
            [first.Index]);
}
