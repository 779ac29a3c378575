using Swarm.Sdk.Views;

namespace Swarm.Analysis.Findings;

/// <summary>A reason for which ready activities do not start.</summary>
/// <param name="Kind">The wait in the agent's explanation that shows it.</param>
/// <param name="Problem">What they wait for, as a clause.</param>
/// <param name="NeedsAction">Whether the wait does not end by itself.</param>
internal sealed record WaitRule(string Id, WaitKind Kind, string Problem, string Advice, bool NeedsAction = false)
{
    internal static readonly WaitRule Busy = new(
        "agents-busy", WaitKind.Cores, "the agents that could take the work are busy or draining",
        "Wait, add agents, or raise the campaign's priority");

    /// <summary>The rule for a wait that no explanation covers.</summary>
    internal static readonly WaitRule Unexplained = new(
        "stalled", WaitKind.Unknown, "no agent has taken the work", "Check that agents are running and not draining");

    private static readonly WaitRule s_noAgent = new(
        "no-capable-agent", WaitKind.CapableAgent, "no agent meets the requirements",
        "Start an agent that meets them, or change the activity's .Needs(…), .On(…) or plugin", true);

    /// <summary>In order of precedence.</summary>
    internal static readonly WaitRule[] All =
    [
        new("waiting-for-worker", WaitKind.SuspendedWorkers, "the workers' job is suspended",
            "Wait until that job is resumed or replaced"),
        s_noAgent,
        s_noAgent with { Kind = WaitKind.AbsentAgent },
        s_noAgent with { Kind = WaitKind.EvictedAgent },
        new("no-quorum", WaitKind.Quorum, "too few agents are reachable to agree on an assignment",
            "Restart the unreachable agents, or repair the network between them", true),
        new("worker-group-failing", WaitKind.WorkerGroup, "the worker group gets no nodes",
            "Correct the group; 'swarm worker list' at its agent has the whole reason", true),
        new("retry-delay", WaitKind.Retry, "the delay before the retry has not passed", "Wait for the retry"),
        new("concurrency-limit", WaitKind.Limit, "a concurrency limit is in use",
            "Wait for the activities that hold it, or raise it with .Limit(name, max)"),
        new("agent-silent", WaitKind.SilentAgent, "an agent that could take the work does not respond",
            "Check that agent and the network"),
        new("agent-draining", WaitKind.DrainingAgent, "the only agent that could take the work is draining",
            "Resume the agent, or start another", true),
        new("waiting-for-worker", WaitKind.Worker, "no worker has room for the work",
            "See 'swarm worker list' at that agent, and add workers"),
        Busy with { Kind = WaitKind.Queue },
        Busy,
    ];

    /// <summary>The linked site for which they wait; null if they wait for this site's agents.</summary>
    internal string? Site { get; init; }

    /// <summary>The absent, evicted or draining agent for which they wait, if any.</summary>
    internal string? Agent { get; init; }

    /// <summary>What the waits of one finding have in common.</summary>
    internal (string, string?, string?) Key => (Id, Site, Agent);

    /// <summary>Whether the wait is a warning from its start, although it may end by itself.</summary>
    internal bool IsWarning { get; init; }

    /// <summary>The rule that an explanation shows, with the sentence that shows it.</summary>
    internal static (WaitRule Rule, string Evidence) Of(Explanation explanation)
    {
        // Linked sites decide only for work that no agent here would take.
        (WaitRule rule, string agent, string evidence) = OfAgents(explanation);
        return SiteWaitRule.Of(explanation) switch
        {
            { } remote when rule == Unexplained => remote,
            { Rule.Id: not SiteWaitRule.Refuses } remote when rule.Id == s_noAgent.Id =>
                (remote.Rule, $"{remote.Evidence}; {evidence}"),
            _ => (rule.About(agent), evidence),
        };
    }

    private WaitRule About(string agent) => Kind switch
    {
        WaitKind.AbsentAgent => new(
            OutageRule.Waiting, Kind, $"agent '{agent}' is away",
            $"Bring agent '{agent}' back; the work then goes on by itself")
        {
            IsWarning = true,
            Agent = agent,
        },
        WaitKind.EvictedAgent => this with
        {
            Problem = $"agent '{agent}' was evicted",
            Advice = $"Start it after 'swarm agent pardon {agent}', or cancel the work",
            Agent = agent,
        },
        WaitKind.DrainingAgent => this with { Agent = agent },
        _ => this,
    };

    // Of several sentences on the queue, the last says whose work is ahead.
    private static (WaitRule Rule, string Subject, string Evidence) OfAgents(Explanation explanation)
    {
        bool hasOtherAgents = explanation.Waits.Any(one => one.Wait.Kind == WaitKind.Cores);
        foreach (WaitRule rule in All.Where(rule => rule.Kind != WaitKind.DrainingAgent || !hasOtherAgents))
        {
            if (explanation.Waits.Where(one => one.Wait.Kind == rule.Kind).ToArray() is [var first, ..] found)
            {
                return (rule, first.Wait.Subject, (rule.Kind == WaitKind.Queue ? found[^1] : first).Reason);
            }
        }

        return (Unexplained, "", explanation.Reasons is [var reason, ..] ? reason : "");
    }
}
