using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Findings;

/// <summary>
/// Finds agents and nodes on which activities fail that succeed elsewhere. It applies a likelihood-ratio test (G-test)
/// to the table of failures and successes on one and on all others, over the kinds that ran on both sides.
/// </summary>
internal static class BadAgentRule
{
    internal const string Id = "bad-agent";
    internal const string NodeId = "bad-node";

    // The 1% point of the chi-squared distribution with one degree of freedom.
    private const double Significance = 6.63;
    private const int MinFailures = 3;
    private const int MaxCandidates = 20;

    internal static List<Finding> Find(AnalysisScope scope, List<Setback> setbacks, OutcomeTable successes) =>
    [
        .. setbacks.Any(one => one.Attempt?.Worker is not null)
            ? Find(scope, setbacks, new OutcomeTable(scope.Trace, NodeOf), NodeOf) : [],
        .. Find(scope, setbacks, successes, attempt => attempt.Agent),
    ];

    private static string NodeOf(TracedAttempt attempt) =>
        attempt.Worker is { } worker ? $"{attempt.Agent}/{WorkerNames.HostOf(worker)}" : attempt.Agent;

    private static List<Finding> Find(
        AnalysisScope scope, List<Setback> setbacks, OutcomeTable successes, Func<TracedAttempt, string> placeOf)
    {
        string Place(Setback setback) => placeOf(setback.Attempt!);

        // An activity that fails on several agents and never succeeds says nothing about any of them.
        Setback[] failures =
        [
            .. setbacks.Where(one => !one.IsExplained && one.Attempt is not null && !one.Activity.Definition.IsService
                && one.Activity.Code != ErrorCode.Quarantined && one.Cause.Rule != FailureRule.WorkerLost
                && one.Cause.Rule != FailureRule.Outlasted && one.Code != ErrorCode.WaitExpired
                && (one.Activity.State == ActivityState.Completed
                    ? placeOf(one.Activity.Latest!) != Place(one) : !HasFailedElsewhere(one, placeOf))),
        ];
        if (failures.Length == 0 || successes.Kinds.Count == 0)
        {
            return [];
        }

        Setback[] distinct = [.. failures.DistinctBy(one => (one.Activity.Index, Place(one)))];
        Dictionary<ActivityKind, int> failedByKind =
            distinct.CountBy(one => one.Activity.Definition.Kind).ToDictionary();
        int agents = successes.Kinds.Values.SelectMany(runs => runs.ByAgent.Keys)
            .Union(distinct.Select(Place)).Count();
        List<Finding> findings = [];
        foreach (IGrouping<string, Setback> own in distinct.GroupBy(Place)
            .Where(own => own.Count() > 1).OrderByDescending(own => own.Count()).Take(MaxCandidates))
        {
            (int failedHere, int passedHere, int failedElsewhere, int passedElsewhere) = (0, 0, 0, 0);
            HashSet<ActivityKind> compared = [];
            foreach ((ActivityKind kind, int failed) in own.CountBy(one => one.Activity.Definition.Kind))
            {
                int passed = successes[kind].ByAgent.GetValueOrDefault(own.Key);
                if (successes[kind].Total > passed)
                {
                    compared.Add(kind);
                    (failedHere, passedHere) = (failedHere + failed, passedHere + passed);
                    failedElsewhere += failedByKind[kind] - failed;
                    passedElsewhere += successes[kind].Total - passed;
                }
            }

            // Testing many agents needs a stricter threshold for the same rate of false alarms.
            bool isProven = own.All(one => one.Activity.State == ActivityState.Completed) && passedHere == 0;
            if (failedHere >= (isProven ? 2 : MinFailures) && failedHere >= passedHere
                && (long)failedHere * (failedElsewhere + passedElsewhere)
                    >= 3L * failedElsewhere * (failedHere + passedHere)
                && G(failedHere, passedHere, failedElsewhere, passedElsewhere)
                    >= Significance + (2 * Math.Log(Math.Max(1, agents / 2.0))))
            {
                findings.Add(Describe(
                    scope,
                    own.Key,
                    [.. failures.Where(
                        one => Place(one) == own.Key && compared.Contains(one.Activity.Definition.Kind))],
                    $"{failedHere} of {failedHere + passedHere} activities failed on it, and {failedElsewhere} of "
                    + $"{failedElsewhere + passedElsewhere} of the same steps"));
            }
        }

        return findings;
    }

    private static bool HasFailedElsewhere(Setback setback, Func<TracedAttempt, string> placeOf) =>
        setback.Activity.Attempts.Count > 1
        && setback.Activity.Attempts.Any(other => placeOf(other) != placeOf(setback.Attempt!)
            && other.Outcome() is AttemptOutcome.Failed or AttemptOutcome.Requeued
            && other.Code is not (ErrorCode.AgentLost or ErrorCode.Draining or ErrorCode.NoProgress));

    private static double G(double a, double b, double c, double d)
    {
        static double Entropy(params double[] counts) => counts.Sum(count => count > 0 ? count * Math.Log(count) : 0);
        return 2 * (Entropy(a, b, c, d) - Entropy(a + b, c + d, a + c, b + d) + Entropy(a + b + c + d));
    }

    private static Finding Describe(AnalysisScope scope, string place, Setback[] setbacks, string comparison)
    {
        Array.ForEach(setbacks, setback => setback.IsExplained = true);
        Setback first = setbacks.GroupBy(one => one.Cause.Rule.Id).MaxBy(group => group.Count())!.First();
        int[] failed = Setback.ActivitiesOf(setbacks.Where(setback => setback.IsFinal));
        int[] recovered = Setback.ActivitiesOf(setbacks.Where(one => one.Activity.State == ActivityState.Completed));
        (string agent, bool isNode) = (first.Agent, place != first.Agent);
        (string noun, string subject) = !isNode ? ("agent", AnalysisScope.Holder(agent))
            : ("node", $"Node {AnalysisScope.Quoted(place[(agent.Length + 1)..])} of {AnalysisScope.Quoted(agent)}");
        Finding finding = new(
            isNode ? NodeId : Id,
            failed.Length > 0 ? Severity.Error : Severity.Warning,
            $"{subject} fails activities that succeed on other {noun}s: {first.Diagnosis.Rule.Problem}")
        {
            Origin = FaultOrigin.Agent,
            Agent = agent,
            Evidence = first.EvidenceOf(first.Diagnosis),
            Details = [$"{comparison} on other {noun}s."],
            Activities = Setback.ActivitiesOf(setbacks.Prepend(first)),
            Attempt = first.Attempt!.Number,
            Arguments = scope.Context.Commands.GetValueOrDefault(first.Activity.Index, []),
            Micros = setbacks[0].Micros,
            WastedAttempts = setbacks.Length,
            BadputMicros = setbacks.Sum(setback => setback.BadputMicros),
            Consequences =
            [
                .. scope.Effect(failed, "failed there", "failed there"),
                .. scope.Effect(recovered, $"succeeded on another {noun}", $"succeeded on another {noun}"),
            ],
            NextSteps =
            [
                scope.LogsStep(first.Activity, first.Attempt),
                isNode ? new NextStep("Report that node to its administrator; a retry already avoids it")
                    : scope.HostStep("Stop giving the agent work until it is repaired", "drain", agent),
                .. failed.Length == 0 ? [] : new[] { scope.RetryStep("Then run the failed activities again") },
            ],
        };
        return scope.WithBlocked(finding, failed);
    }
}
