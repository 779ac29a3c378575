using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Findings;

/// <summary>Reports each agent that was lost, stopped or unresponsive during the campaign, with its cost.</summary>
internal static class LostAgentRule
{
    internal const string Lost = "agent-lost";
    internal const string Left = "agent-left";
    internal const string Unresponsive = "agent-unresponsive";

    private const int MaxFindings = 20;

    internal static List<Finding> Find(AnalysisScope scope, List<Setback> setbacks)
    {
        CampaignTrace trace = scope.Trace;
        ILookup<string, SwarmHistory.MemberEvent> events = scope.Context.MemberEvents
            .Where(one => one.Micros >= trace.SubmittedMicros && one.Micros <= scope.Now
                && one.Kind is not ("joined" or "pardoned"))
            .ToLookup(one => one.Agent);

        // The losses that a quarantined activity caused belong to its own finding.
        ILookup<string, Setback> interrupted = setbacks
            .Where(one => one.Code is ErrorCode.AgentLost or ErrorCode.Draining or ErrorCode.NoProgress
                && one.Activity.Code != ErrorCode.Quarantined)
            .ToLookup(one => one.Agent);
        HashSet<string> crashedByActivity = [.. setbacks
            .Where(one => one.Activity.Code == ErrorCode.Quarantined).Select(one => one.Agent)];

        HashSet<string> workers = [];
        List<(TracedActivity Activity, TracedAttempt Attempt)> superseded = [];
        foreach (TracedActivity activity in trace.Activities)
        {
            for (int i = 0; i < activity.Attempts.Count; i++)
            {
                TracedAttempt attempt = activity.Attempts[i];
                workers.Add(attempt.Agent);
                if (IsLost(attempt, activity))
                {
                    superseded.Add((activity, attempt));
                }
            }
        }

        var redone = superseded.ToLookup(one => one.Attempt.Agent);
        HashSet<string> affected = [.. workers.Where(agent => interrupted.Contains(agent) || redone.Contains(agent)
            || (!scope.IsLocal && events[agent].Any(one => one.Kind != "left") && !crashedByActivity.Contains(agent)))];
        ILookup<string?, Setback> starved = setbacks
            .Where(one => superseded.Count > 0 && one.Code == ErrorCode.InputMissing)
            .ToLookup(one => HolderOfLostInput(trace, one));

        return
        [
            .. affected.OrderByDescending(agent => interrupted[agent].Count() + redone[agent].Count())
                .ThenBy(agent => agent, StringComparer.Ordinal).Take(MaxFindings)
                .Select(agent => Describe(
                    scope, agent, CauseAt(agent), [.. interrupted[agent]], [.. redone[agent]], [.. starved[agent]])),
        ];

        // An earlier restart or outage may have cost nothing.
        SwarmHistory.MemberEvent? CauseAt(string agent) => interrupted[agent].FirstOrDefault() is { } first
            ? events[agent].MinBy(one => Math.Abs(one.Micros - first.Micros))
            : events[agent].OrderBy(one => one.Kind == "left").FirstOrDefault();
    }

    private static bool IsLost(TracedAttempt attempt, TracedActivity activity) =>
        attempt.Outcome() == AttemptOutcome.Succeeded && attempt.IsWasted(activity) && !attempt.IsOutdated
        && !SiteRule.IsWithdrawn(attempt);

    private static string? HolderOfLostInput(CampaignTrace trace, Setback setback) =>
        setback.Activity.Definition.Parents.Select(parent => trace.Activities[parent]).Prepend(setback.Activity)
            .SelectMany(producer => producer.Attempts.Where(attempt => IsLost(attempt, producer)))
            .FirstOrDefault()?.Agent;

    private static Finding Describe(
        AnalysisScope scope,
        string agent,
        SwarmHistory.MemberEvent? change,
        Setback[] interrupted,
        (TracedActivity Activity, TracedAttempt Attempt)[] redone,
        Setback[] starved)
    {
        Setback[] all = [.. interrupted, .. starved];
        Array.ForEach(all, setback => setback.IsExplained = true);
        Setback? first = interrupted.FirstOrDefault();
        (string rule, string what) = (change?.Kind, first?.Code) switch
        {
            ("restarted", _) => (Lost, "was restarted"),
            ("evicted" or "banned", _) => (Lost, $"was {change!.Kind}"),
            ("left", _) => (Left, "left the swarm"),
            ("lost", _) or (_, ErrorCode.AgentLost) => (Lost, "was lost"),
            (_, ErrorCode.Draining) => (Left, "was drained or stopped"),
            (_, ErrorCode.NoProgress) => (Unresponsive, "stopped reporting progress"),
            _ => (Lost, "no longer provides its outputs"),
        };
        long micros = change?.Micros ?? all.FirstOrDefault()?.Micros ?? redone[0].Attempt.EndedMicros;
        int[] failed = Setback.ActivitiesOf(all.Where(setback => setback.IsFinal));
        int[] requeued = Setback.ActivitiesOf(interrupted);
        int[] producers = [.. redone.Select(one => one.Activity.Index).Distinct()];
        int wasted = all.Count(setback => setback.Attempt is not null) + redone.Length;
        long badput = all.Sum(setback => setback.BadputMicros) + redone.Sum(one => one.Attempt.BusyMicros(0));
        string evidence = all.FirstOrDefault(setback => setback.Message.Length > 0) is { } shown
            ? shown.EvidenceOf(shown.Diagnosis)
            : change is null ? $"error code {all.FirstOrDefault()?.Code ?? ErrorCode.InputMissing}"
            : AnalysisScope.Line($"the log records '{change.Kind}' for {agent} {change.Detail}");
        int[] affected = [.. requeued.Union(producers)];
        Finding finding = new(
            rule,
            failed.Length > 0 ? Severity.Error : wasted > 0 ? Severity.Warning : Severity.Info,
            $"{AnalysisScope.Holder(agent)} {what} {scope.When(micros)}")
        {
            Origin = FaultOrigin.Agent,
            Agent = agent,
            Evidence = evidence,
            Details = [wasted == 0 ? "No attempt of this campaign had to be repeated." : scope.Recovery(affected)],
            Activities = affected,
            Attempt = first?.Attempt?.Number ?? 0,
            Micros = micros,
            WastedAttempts = wasted,
            BadputMicros = badput,
            Consequences =
            [
                .. scope.Effect(requeued, "was interrupted", "were interrupted"),
                .. scope.Effect(producers, "lost its outputs", "lost their outputs"),
                .. scope.Effect(Setback.ActivitiesOf(starved), "lacked an input", "lacked an input"),
                .. scope.Effect(failed, "failed as a result", "failed as a result"),
            ],
            NextSteps =
            [
                TracedAttempt.SiteOf(agent) is null
                    ? scope.Step("See whether the agent is back", "agent list --all") : scope.SitesStep(),
                .. rule == Left ? [] : new[] { scope.HostStep("Read the agent's log", "logs", agent) },
                .. failed.Length == 0 ? [] : new[] { scope.RetryStep("Run the failed activities again") },
            ],
        };
        return scope.WithBlocked(finding, failed);
    }
}
