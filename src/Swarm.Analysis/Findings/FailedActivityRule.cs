using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Findings;

/// <summary>Reports the failures that no agent accounts for, once for each cause.</summary>
internal sealed class FailedActivityRule(AnalysisScope scope, OutcomeTable successes)
{
    internal const string Others = "other-failures";

    private const int MaxFailureFindings = 20;
    private const int MaxRetryFindings = 5;
    private const int CheckpointExitCode = 85;

    internal List<Finding> Find(List<Setback> setbacks)
    {
        // An activity is described by its last setback, and charged for all of them.
        List<Setback>?[] open = new List<Setback>?[scope.Trace.Activities.Count];
        foreach (Setback setback in setbacks.Where(setback => !setback.IsExplained))
        {
            (open[setback.Activity.Index] ??= new List<Setback>(1)).Add(setback);
        }

        ILookup<bool, Setback> last = setbacks
            .Where(setback => open[setback.Activity.Index]?[^1] == setback).ToLookup(setback => setback.IsFinal);
        return
        [
            .. Describe(last[true], MaxFailureFindings, open),
            .. Describe(last[false], MaxRetryFindings, open),
        ];
    }

    private IEnumerable<Finding> Describe(IEnumerable<Setback> setbacks, int max, List<Setback>?[] open)
    {
        List<List<Setback>> groups = FailureGrouping.Of(scope.Trace, setbacks, max);
        IEnumerable<Finding> findings = groups.Take(max).Select(group => Describe(group, open));
        if (groups.Count > max)
        {
            findings = findings.Append(DescribeOthers([.. groups.Skip(max).SelectMany(group => group)]));
        }

        return findings.Select(finding =>
        {
            Setback[] all = [.. finding.Activities.SelectMany(index => open[index]!)];
            finding = finding with
            {
                Micros = all.Min(setback => setback.Micros),
                WastedAttempts = all.Count(setback => setback.Attempt is not null),
                BadputMicros = all.Sum(setback => setback.BadputMicros),
            };
            return finding.Severity == Severity.Error ? scope.WithBlocked(finding, finding.Activities) : finding;
        });
    }

    private Finding DescribeOthers(Setback[] rest) => new(
        Others,
        rest[0].IsFinal ? Severity.Error : Severity.Warning,
        $"{scope.Subject(Setback.ActivitiesOf(rest))} {(rest[0].IsFinal ? "failed" : "had failed attempts")} "
        + "in other ways")
    {
        Evidence = rest[0].EvidenceOf(rest[0].Diagnosis),
        Activities = Setback.ActivitiesOf(rest),
        Agent = rest[0].Agent,
        Attempt = rest[0].Attempt?.Number ?? 0,
        NextSteps = rest[0].IsFinal
            ? [scope.Step("List the failed activities", $"activity list {scope.Trace.Id} --state failed")]
            : [scope.ActivityStep("See the attempts of the first", "show", rest[0].Activity)],
    };

    private Finding Describe(List<Setback> group, List<Setback>?[] open)
    {
        Setback first = group.Find(one => scope.Context.LogTails.ContainsKey(one.Activity.Index)) ?? group[0];
        TracedActivity activity = first.Activity;
        Diagnosis diagnosis = first.IsFinal && scope.Context.LogTails.TryGetValue(activity.Index, out string? tail)
            ? FailureClassifier.Refine(first.Diagnosis, tail) : first.Diagnosis;
        FailureRule rule = diagnosis.Rule.WordedFor(
            group.All(one => one.Activity.Definition.Kind.IsBatchJob), first.Attempt?.Site);
        if (rule == FailureRule.WaitExpired
            && group.Select(one => one.Facts.Wait).Distinct().ToArray() is [{ } wait])
        {
            rule = FailureRule.ExpiredFor(wait);
        }

        int[] activities = Setback.ActivitiesOf(group.Prepend(first));
        (FaultOrigin origin, string verdict) = Locate(rule, group, open);
        string verb = first.IsFinal ? "failed"
            : group.All(one => one.Activity.State == ActivityState.Completed) ? "succeeded only after a failed attempt"
            : activities.Length == 1 ? "had a failed attempt" : "had failed attempts";
        string problem = rule == FailureRule.ExitCode && diagnosis.Status.Length > 0 ? diagnosis.Status
            : rule.Problem + (diagnosis.Status.Length > 0 ? $" ({diagnosis.Status})" : "");
        return new Finding(
            rule.Id, first.IsFinal ? Severity.Error : Severity.Warning,
            $"{scope.Subject(activities)} {verb}: {problem}")
        {
            Origin = origin,
            Evidence = first.EvidenceOf(diagnosis),
            Details = [.. Details(first, rule).Prepend(verdict).Where(sentence => sentence.Length > 0)],
            Activities = activities,
            Attempt = first.Attempt?.Number ?? 0,
            Agent = first.Agent,
            Arguments = scope.Context.Commands.GetValueOrDefault(activity.Index, []),
            NextSteps = [.. Steps(first, rule, group)],
        };
    }

    private (FaultOrigin Origin, string Verdict) Locate(FailureRule rule, List<Setback> group, List<Setback>?[] open)
    {
        string[] agents =
        [
            .. group.SelectMany(one => open[one.Activity.Index]!)
                .Where(one => one.Agent.Length > 0 && one.Cause.Rule == group[0].Cause.Rule)
                .Select(one => one.Agent).Distinct().Order(StringComparer.Ordinal),
        ];
        if (rule.Origin != FaultOrigin.Undetermined || agents.Length == 0)
        {
            return (rule.Origin, "");
        }

        if (agents.Length > 1)
        {
            return (FaultOrigin.Activity,
                $"The same failure occurred on {agents.Length} agents ({AnalysisScope.List(agents)}), so no single "
                + "agent is at fault.");
        }

        string agent = AnalysisScope.Quoted(agents[0]);
        if (rule == FailureRule.DiskFull)
        {
            return (FaultOrigin.Agent, "");
        }

        if (rule == FailureRule.OutOfMemory || rule == FailureRule.TimedOut)
        {
            return (FaultOrigin.Activity, "");
        }

        // The agent's successes may have been on other nodes.
        if (UnprovenNodeOf(group) is { } node)
        {
            return (FaultOrigin.Undetermined,
                $"It failed only on node {AnalysisScope.Quoted(node)}; a run elsewhere shows if that is at fault.");
        }

        OutcomeTable.KindRuns runs = successes[group[0].Activity.Definition.Kind];
        int here = runs.ByAgent.GetValueOrDefault(agents[0]);
        return !group[0].IsFinal ? (FaultOrigin.Undetermined, "")
            : here > 0 ? (FaultOrigin.Activity,
                $"Agent {agent} completed {Quantities.Activities(here)} of the same step, so the cause is probably in "
                + "the activity or its input.")
            : runs.Total > 0 ? (FaultOrigin.Undetermined,
                $"This step succeeded only on other agents than {agent}; a retry shows whether that agent is at fault.")
            : (FaultOrigin.Undetermined, "");
    }

    // The one node of these failures, unless their step has succeeded there. A node can lose a program, though.
    private string? UnprovenNodeOf(List<Setback> group) =>
        group.SelectMany(one => one.Activity.Attempts.Where(attempt => attempt.Code == one.Code))
            .Select(attempt => WorkerNames.HostOf(attempt.Worker ?? "")).Distinct().ToArray() is [[_, ..] node]
        && group[0].Facts.MayBeOfNode(group[0].Code)
        && (group[0].Cause.Rule == FailureRule.CommandNotFound
            || !scope.Trace.Activities.Any(one => one is { State: ActivityState.Completed, Latest.Worker: { } worker }
                && one.Definition.Kind == group[0].Activity.Definition.Kind && WorkerNames.HostOf(worker) == node))
            ? node : null;

    private IEnumerable<string> Details(Setback first, FailureRule rule)
    {
        if (!scope.Trace.HasMessages)
        {
            yield return AnalysisScope.NoMessage;
        }

        if (first.Facts is { Exception: "", IsOfPart: false, Location: [_, ..] line })
        {
            yield return AnalysisScope.Line($"The script failed in {line}.");
        }

        if (rule == FailureRule.MissingOutput && first.Facts.Output.Split('\n')[0] is [_, ..] created)
        {
            yield return AnalysisScope.Line($"{char.ToUpperInvariant(created[0])}{created[1..]}.");
        }

        // A step that succeeds without output makes its reader fail, with a message that does not point to it.
        foreach (TracedActivity parent in first.Activity.Definition.Parents.Select(i => scope.Trace.Activities[i])
            .Where(
                parent => parent.Latest is { OutputBytes: 0 } attempt && attempt.Outcome() == AttemptOutcome.Succeeded
                && successes[parent.Definition.Kind] is var runs && 2 * runs.WithOutput > runs.Total).Take(1))
        {
            yield return $"It depends on {AnalysisScope.Quoted(parent.Name)}, which succeeded with empty outputs, "
                + "unlike most activities of its step.";
        }
    }

    private IEnumerable<NextStep> Steps(Setback first, FailureRule rule, List<Setback> group)
    {
        yield return first.Attempt is { Figures.RunMicros: > 0 } attempt && first.Code != ErrorCode.CannotStart
            ? scope.LogsStep(first.Activity, attempt)
            : scope.ActivityStep("See its inputs and attempts", "show", first.Activity);
        if (first.IsFinal && first.Facts.HasSavedCheckpoint)
        {
            yield return scope.RetryStep(scope.Trace.IsFromPegasus
                ? "If it only stopped for a checkpoint, raise dagman.retry, or continue it now"
                : "Allow more attempts with .Retry(n), which continue from its checkpoint, or continue it now");
        }

        // The program has asked to be continued, so nothing is wrong with it.
        if (rule == FailureRule.ExitCode && first.Facts is { ExitCode: CheckpointExitCode, HasSavedCheckpoint: true })
        {
            yield break;
        }

        yield return new NextStep(new FailureAdvice(scope, successes, group).For(first, rule));
        if (first.IsFinal)
        {
            if (rule.Origin == FaultOrigin.Undetermined && UnprovenNodeOf(group) is { } node)
            {
                yield return new NextStep(
                    $"If that node is broken, leave it out: swarm worker set GROUP --exclude {Printable.Of(node, 64)}");
            }

            yield return rule.ChangesCampaign
                ? scope.ResumeStep() : scope.RetryStep("If the campaign itself needs no change, retry it");
        }
    }
}
