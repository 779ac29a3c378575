using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.Sdk.Views;

namespace Swarm.Analysis.Findings;

/// <summary>Explains why a campaign that has not ended makes no progress.</summary>
internal static class StallRule
{
    internal const string LogUnreachable = "log-unreachable";
    internal const string AgentSilent = "agent-silent";
    internal const string SlowStart = "slow-start";

    /// <summary>A wait is reported as a stall from this length on.</summary>
    internal const long StallMicros = 120_000_000;

    /// <summary>
    /// The activities whose explanations the rule needs most: the oldest of each kind and request first.
    /// </summary>
    internal static IEnumerable<TracedActivity> Sample(CampaignTrace trace) => trace.Activities
        .Where(activity => activity.State == ActivityState.Queued || IsSlowToStart(activity, trace.UntilMicros)
            || activity is { State: ActivityState.StagingIn, Latest.Site: not null })
        .OrderBy(activity => activity.SinceMicros).GroupBy(KeyOf)
        .SelectMany(group => group.Index()).OrderBy(one => one.Index).Select(one => one.Item);

    internal static IEnumerable<Finding> Find(AnalysisScope scope)
    {
        if (scope.Trace.State.IsFinal() || scope.Trace.SubmittedMicros == 0)
        {
            return [];
        }

        return scope.Context.IsLogConnected
            ? [.. OfQueued(scope), .. OfSilentAgents(scope), .. OfSlowStarts(scope)] : [OfLog(scope)];
    }

    private static (ActivityKind, Resources, ActivityState) KeyOf(TracedActivity activity) =>
        (activity.Definition.Kind, activity.Definition.Needs, activity.State);

    private static bool IsSlowToStart(TracedActivity activity, long now) =>
        activity.State == ActivityState.StagingIn && now - activity.SinceMicros >= StallMicros;

    private static Finding OfLog(AnalysisScope scope) =>
        new(LogUnreachable, Severity.Error, "The agent cannot reach the log, so this view may be out of date")
        {
            Origin = FaultOrigin.Swarm,
            Evidence = "the agent reports that it is not connected to the broker",
            Details = ["Without the broker, running activities continue, but none is assigned or recorded as ended."],
            Micros = scope.Now,
            Blocked = scope.Trace.Activities.Count(activity => !activity.State.IsFinal()),
            NextSteps = [scope.Step("See the broker's address, then restart it or repair the network", "agent status")],
        };

    private static IEnumerable<Finding> OfQueued(AnalysisScope scope)
    {
        bool isIdle = !scope.Trace.Activities.Any(activity => activity.State.IsOpen());
        Dictionary<ActivityKind, long> lastAssigned = scope.Trace.Activities
            .AggregateBy(one => one.Definition.Kind, 0L, (last, one) => Math.Max(last, one.Latest?.AssignedMicros ?? 0))
            .ToDictionary();
        List<(TracedActivity Activity, WaitRule Rule, string Evidence, bool IsStalled)> waits = [];

        // OutageRule reports the readers of an absent agent's outputs.
        HashSet<string> awaited =
        [
            .. scope.Context.Waits.Select(one => one.Facts.Wait).OfType<Wait>().Where(wait => wait.IsOutage)
                .Select(wait => wait.Subject),
        ];
        IEnumerable<TracedActivity> queued = scope.Trace.Activities.Where(one => one.State == ActivityState.Queued
            && !(one.AwaitsOutage && awaited.Contains(one.Latest!.Facts.Wait!.Subject)));
        foreach (var group in queued.GroupBy(KeyOf))
        {
            Dictionary<int, (WaitRule Rule, string Evidence)> explained = group
                .Where(one => scope.Context.Explanations.ContainsKey(one.Index))
                .ToDictionary(one => one.Index, one => WaitRule.Of(scope.Context.Explanations[one.Index]));

            // The rest of a group is assumed to wait for the same reason only if all that were examined agree.
            WaitRule common = explained.Values.DistinctBy(one => one.Rule.Key).ToArray() is [var only]
                ? only.Rule : WaitRule.Unexplained;
            foreach (TracedActivity activity in group)
            {
                (WaitRule rule, string evidence) = explained.GetValueOrDefault(activity.Index, (common, ""));
                bool isStalled =
                    scope.Now - Math.Max(activity.SinceMicros, lastAssigned[activity.Definition.Kind]) >= StallMicros;
                if (rule.NeedsAction || rule.IsWarning
                    || (rule == WaitRule.Unexplained ? isIdle && isStalled : isIdle || isStalled))
                {
                    waits.Add((activity, rule, evidence, isStalled));
                }
            }
        }

        foreach (var group in waits.GroupBy(wait => wait.Rule.Key))
        {
            var ordered = group.OrderBy(wait => wait.Evidence.Length == 0).ThenBy(wait => wait.Activity.SinceMicros)
                .ToArray();
            (TracedActivity first, WaitRule rule, string evidence, _) = ordered[0];
            int[] activities = [.. ordered.Select(wait => wait.Activity.Index)];
            int examined = ordered.Count(wait => wait.Evidence.Length > 0);
            string waited = Quantities.Duration(Math.Max(0, scope.Now - first.SinceMicros));
            bool isWarning = rule.IsWarning || (isIdle && ordered.Any(wait => wait.IsStalled));
            Finding finding = new(
                rule.Id,
                rule.NeedsAction ? Severity.Error : isWarning ? Severity.Warning : Severity.Info,
                $"{scope.Subject(activities)} {(activities.Length == 1 ? "is" : "are")} not starting: {rule.Problem}")
            {
                Origin = FaultOrigin.Swarm,
                Evidence = evidence.Length > 0 ? AnalysisScope.Line(evidence) : $"queued for {waited}",
                Details =
                [
                    $"{AnalysisScope.Quoted(first.Name)} has been ready for {waited}"
                        + (isIdle ? ", and nothing of this campaign is running." : "."),
                    .. examined is 0 || examined == activities.Length ? [] : new[]
                    {
                        $"{examined} of them were examined; the others have the same step and request.",
                    },
                ],
                Activities = activities,
                Micros = first.SinceMicros,
                NextSteps =
                [
                    scope.ActivityStep("See what each agent lacks or is doing", "explain", first),
                    rule.Kind == WaitKind.DrainingAgent
                        ? scope.HostStep("Resume the agent", "drain", rule.Agent!, " --resume")
                        : new NextStep(rule.Advice),
                    rule.Site is null ? scope.Step("See the agents", "agent list --all") : scope.SitesStep(),
                ],
            };
            yield return scope.WithBlocked(finding, activities);
        }
    }

    private static IEnumerable<Finding> OfSilentAgents(AnalysisScope scope)
    {
        foreach (AgentEntry agent in scope.Context.Agents.Where(agent => agent.State == "suspected"))
        {
            int[] held = [.. scope.Trace.Activities
                .Where(one => one.State.IsOpen() && one.Latest?.Agent == agent.Agent).Select(one => one.Index)];
            if (held.Length > 0)
            {
                Finding finding = new(
                    AgentSilent,
                    Severity.Warning,
                    $"Agent {AnalysisScope.Quoted(agent.Agent)} does not respond and holds {scope.Subject(held)}")
                {
                    Origin = FaultOrigin.Agent,
                    Agent = agent.Agent,
                    Evidence = $"silent for {Quantities.Duration((long)agent.Silent.TotalMicroseconds)}",
                    Details = ["Once it is removed from the swarm, its activities are requeued when their leases end."],
                    Activities = held,
                    Micros = scope.Now - (long)agent.Silent.TotalMicroseconds,
                    NextSteps = [scope.HostStep("Check whether it is running", "status", agent.Agent)],
                };
                yield return scope.WithBlocked(finding, held);
            }
        }
    }

    private static IEnumerable<Finding> OfSlowStarts(AnalysisScope scope)
    {
        TracedActivity[] slow =
        [
            .. scope.Trace.Activities.Where(one => IsSlowToStart(one, scope.Now) && !SiteDelayRule.Explains(scope, one))
                .OrderBy(one => one.SinceMicros),
        ];
        if (slow is [var first, ..])
        {
            int[] activities = [.. slow.Select(activity => activity.Index)];
            string queue = slow.Any(one => one.Definition.Kind.IsBatchJob) ? " or waiting in a batch queue" : "";
            string site = slow.Any(one => one.Latest?.Site is not null) ? " or waiting at another site" : "";
            Finding finding = new(
                SlowStart,
                Severity.Info,
                $"{scope.Subject(activities)} {(slow.Length == 1 ? "has" : "have")} been fetching inputs{queue}{site} "
                + $"for up to {Quantities.Duration(scope.Now - first.SinceMicros)}")
            {
                Evidence = scope.Context.Explanations.GetValueOrDefault(first.Index)?.Reasons is [var reason, ..]
                    ? AnalysisScope.Line(reason) : $"state {first.State}",
                Activities = activities,
                Agent = first.Latest?.Agent ?? "",
                Attempt = first.Latest?.Number ?? 0,
                Micros = first.SinceMicros,
                NextSteps = [scope.ActivityStep("See its progress", "explain", first)],
            };
            yield return scope.WithBlocked(finding, activities);
        }
    }
}
