using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Findings;

/// <summary>A reason for which ready activities do not start.</summary>
/// <param name="Phrase">The part of the agent's explanation that shows it.</param>
/// <param name="Problem">What they wait for, as a clause.</param>
/// <param name="NeedsAction">Whether the wait does not end by itself.</param>
internal sealed record WaitRule(string Id, string Phrase, string Problem, string Advice, bool NeedsAction = false)
{
    internal static readonly WaitRule Draining = new(
        "agent-draining", " is draining;", "the only agent that could take the work is draining",
        "Resume the agent, or start another", true);

    internal static readonly WaitRule Busy = new(
        "agents-busy", "busy or about to start it", "the agents that could take the work are busy or draining",
        "Wait, add agents, or raise the campaign's priority");

    /// <summary>The rule for a wait that no explanation covers.</summary>
    internal static readonly WaitRule Unexplained = new(
        "stalled", "", "no agent has taken the work", "Check that agents are running and not draining");

    private static readonly WaitRule s_noAgent = new(
        "no-capable-agent", "no current member can run it", "no agent meets the requirements",
        "Start an agent that meets them, or change the activity's .Needs(…), .On(…) or plugin", true);

    /// <summary>In order of precedence.</summary>
    internal static readonly WaitRule[] All =
    [
        new("waiting-for-worker", WorkerNames.Suspended, "the workers' job is suspended",
            "Wait until that job is resumed or replaced"),
        s_noAgent,
        new("no-quorum", "has no quorum", "too few agents are reachable to agree on an assignment",
            "Restart the unreachable agents, or repair the network between them", true),
        new("worker-group-failing", "' gets no nodes: ", "the worker group gets no nodes",
            "Correct the group; 'swarm worker list' at its agent has the whole reason", true),
        new("waiting-for-pilot", "it waits for a pilot", "no pilot job has started",
            "Check the pilot jobs in the batch system"),
        new("retry-delay", " is retried in ", "the delay before the retry has not passed", "Wait for the retry"),
        new("retry-delay", " is tried again in ", "the delay before the retry has not passed", "Wait for the retry"),
        new("concurrency-limit", "it waits for the limit", "a concurrency limit is in use",
            "Wait for the activities that hold it, or raise it with .Limit(name, max)"),
        new("agent-silent", "has been silent for", "an agent that could take the work does not respond",
            "Check that agent and the network"),
        Draining,
        new("waiting-for-worker", "it waits for a worker", "no worker has room for the work",
            "See 'swarm worker list' at that agent, and add workers"),
        Busy with { Phrase = "ahead of it are " },
        Busy with { Phrase = "ahead of it in the queue" },
        Busy,
    ];

    /// <summary>The linked site for which they wait; null if they wait for this site's agents.</summary>
    internal string? Site { get; init; }

    /// <summary>The absent agent for which they wait, if any.</summary>
    internal string? Absent { get; init; }

    /// <summary>What the waits of one finding have in common.</summary>
    internal (string, string?, string?) Key => (Id, Site, Absent);

    /// <summary>Whether the wait is a warning from its start, although it may end by itself.</summary>
    internal bool IsWarning { get; init; }

    /// <summary>The rule that an explanation shows, with the sentence that shows it.</summary>
    internal static (WaitRule Rule, string Evidence) Of(IReadOnlyList<string> reasons)
    {
        // Linked sites decide only for work that no agent here would take.
        (WaitRule Rule, string Evidence) local = OfAgents(reasons);
        return SiteWaitRule.Of(reasons) switch
        {
            { } remote when local.Rule == Unexplained => remote,
            { Rule.Id: not SiteWaitRule.Refuses } remote when local.Rule == s_noAgent =>
                (remote.Rule, $"{remote.Evidence}; {local.Evidence}"),
            _ when WaitText.AbsentIn(local.Evidence) is { } agent => (Awaiting(agent), local.Evidence),
            _ when WaitText.EvictedIn(local.Evidence) is { } name => (Evicted(name), local.Evidence),
            _ => local,
        };
    }

    private static WaitRule Evicted(string name) => s_noAgent with
    {
        Problem = $"agent '{name}' was evicted",
        Advice = $"Start it after 'swarm agent pardon {name}', or cancel the work",
        Absent = name,
    };

    private static WaitRule Awaiting(string agent) =>
        new(OutageRule.Waiting, "", $"{agent} is away", $"Bring {agent} back; the work then goes on by itself")
        {
            IsWarning = true,
            Absent = agent,
        };

    private static (WaitRule Rule, string Evidence) OfAgents(IReadOnlyList<string> reasons)
    {
        bool hasOtherAgents = reasons.Any(reason => reason.Contains(Busy.Phrase, StringComparison.Ordinal));
        foreach (WaitRule rule in All.Where(rule => rule != Draining || !hasOtherAgents))
        {
            if (reasons.FirstOrDefault(reason => reason.Contains(rule.Phrase, StringComparison.Ordinal)) is { } found)
            {
                return (rule, found);
            }
        }

        return (Unexplained, reasons.Count > 0 ? reasons[0] : "");
    }
}
