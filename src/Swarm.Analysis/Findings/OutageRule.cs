using Swarm.Sdk.Views;

namespace Swarm.Analysis.Findings;

/// <summary>Reports the activities that wait for an unreachable host, a server or disk space.</summary>
internal static class OutageRule
{
    internal const string Waiting = "waiting";

    // StallRule explains the work that no agent can run.
    internal static IEnumerable<Finding> Find(AnalysisScope scope) =>
        from wait in scope.Context.Waits
        where wait.Remedy.Length > 0
            && wait.Facts.Wait is { IsOutage: true }
                or { Kind: WaitKind.Lease or WaitKind.Suspension or WaitKind.IdleWorkers }
        from first in scope.Trace.Activities.Where(one => one.Name == wait.Activity).Take(1)
        where !first.State.IsFinal()
        select scope.WithBlocked(
            new Finding(Waiting, Severity.Warning, TitleOf(wait, wait.Facts.Wait!))
            {
                Origin = FaultOrigin.Swarm,
                Evidence = AnalysisScope.Line(wait.Reason),
                Activities = [first.Index],
                Micros = first.SinceMicros,
                NextSteps =
                    [new NextStep(AnalysisScope.Line(char.ToUpperInvariant(wait.Remedy[0]) + wait.Remedy[1..]))],
            },
            [first.Index]);

    private static string TitleOf(CampaignWait group, Wait wait)
    {
        string awaited = AnalysisScope.Line(group.Facts.Worker is null ? wait.Awaited : $"a worker of {wait.Awaited}");
        string until = wait.Until is null ? "" : $"{(group.Count == 1 ? "" : ", the first")} until {wait.Deadline}";
        return $"{group.Subject} {(group.Count == 1 ? "waits" : "wait")} for {awaited}{until}";
    }
}
