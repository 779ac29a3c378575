using Swarm.Agent.Platform;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Administration;

/// <summary>
/// Asks members for the usage of their hosts while a client wants it. A call outlives the request that started it, so
/// a slow answer serves the next request. Thread-safe.
/// </summary>
/// <param name="ask">Asks one agent, which may be this one.</param>
internal sealed class HostUsageSurvey(Func<V1.AgentEntry, CancellationToken, Task<V1.HostUsage>> ask, TimeProvider time)
{
    /// <summary>Fewer than the pool has connections, so that a survey does not evict its own.</summary>
    internal const int MaxAgents = 50;

    private static readonly TimeSpan s_maxWait = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_maxAge = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private Dictionary<(string Agent, ulong Incarnation), Source> _sources = [];

    /// <summary>Sets the usage of those agents that have answered recently.</summary>
    internal async Task FillAsync(IEnumerable<V1.AgentEntry> agents, CancellationToken cancellationToken)
    {
        (V1.AgentEntry Agent, Source Source)[] asked;
        List<Task> awaited = [];
        lock (_gate)
        {
            asked =
            [
                .. agents.Where(agent => agent.State is "self" or "member").Take(MaxAgents)
                    .Select(agent => (agent, _sources.GetValueOrDefault((agent.Agent, agent.Incarnation)) ?? new())),
            ];
            _sources = asked.ToDictionary(one => (one.Agent.Agent, one.Agent.Incarnation), one => one.Source);
            foreach ((V1.AgentEntry agent, Source source) in asked.Where(one => IsDue(one.Source)))
            {
                bool hasFailed = source.Last is { Usage: null };
                source.Call = AskAsync(agent, source);
                if (!hasFailed)
                {
                    awaited.Add(source.Call);
                }
            }
        }

        await Task.WhenAll(awaited).WaitAsync(s_maxWait, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach ((V1.AgentEntry agent, Source source) in asked)
        {
            agent.Usage = source.Last is { } last && time.GetElapsedTime(last.At) <= s_maxAge ? last.Usage : null;
        }
    }

    // Several open pages share one answer, and an agent that failed is left alone for a while.
    private bool IsDue(Source source) => source.Call.IsCompleted
        && (source.Last is not { } last
            || time.GetElapsedTime(last.At) >= (last.Usage is null ? s_timeout : s_maxWait));

    private async Task AskAsync(V1.AgentEntry agent, Source source)
    {
        // This agent's own disk may hang, which must not hold the lock.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        using CancellationTokenSource late = new(s_timeout, time);
        V1.HostUsage? usage = null;
        try
        {
            usage = await ask(agent, late.Token);
        }
        catch (Exception failure) when (failure is SwarmException || late.IsCancellationRequested)
        {
            // The agent is unreachable.
        }

        // One faulty member must not make the reply too large for all.
        if (usage?.Samples.Count > UsageSeries.MaxSamples)
        {
            usage.Samples.Clear();
        }

        source.Last = new Answer(time.GetTimestamp(), usage);
    }

    private sealed record Answer(long At, V1.HostUsage? Usage);

    private sealed class Source
    {
        internal Task Call { get; set; } = Task.CompletedTask;

        internal Answer? Last { get; set; }
    }
}
