using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Findings;

/// <summary>Reports the activities that wait for an unreachable host, a server or disk space.</summary>
internal static class OutageRule
{
    internal const string Waiting = "waiting";

    // StallRule explains the work that no agent can run.
    internal static IEnumerable<Finding> Find(AnalysisScope scope) =>
        from wait in scope.Context.Waits
        where wait.Remedy.Length > 0
            && (wait.Reason.Contains("waiting until", StringComparison.Ordinal) || WaitText.IsSuspension(wait.Reason))
        from first in scope.Trace.Activities.Where(one => one.Name == wait.Activity).Take(1)
        where !first.State.IsFinal()
        let what = AnalysisScope.Line(WaitText.Describe(wait.Reason))
        let title = wait.Count == 1 ? $"{wait.Subject} waits {what}"
            : $"{wait.Subject} wait {what.Replace(" until ", ", the first until ", StringComparison.Ordinal)}"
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
