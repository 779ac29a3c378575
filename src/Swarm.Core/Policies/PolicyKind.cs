namespace Swarm.Core.Policies;

/// <summary>
/// The scheduling policy. It affects only placement and order: consensus, and the guarantee that each attempt runs
/// once, are the same for all policies.
/// </summary>
public enum PolicyKind
{
    /// <summary>
    /// Swarm's policy: critical path first, each activity on the agent with the earliest finish time, even if that
    /// means waiting for it.
    /// </summary>
    Swarm,

    /// <summary>FIFO order, each activity on the agent with the earliest finish time.</summary>
    GreedyCentral,

    /// <summary>Each activity on the next agent in turn.</summary>
    RoundRobin,

    /// <summary>Each activity on a random agent.</summary>
    Random,

    /// <summary>The shorter queue of two random agents (Sparrow).</summary>
    Sparrow,

    /// <summary>First come, first served, on the agent that is free first.</summary>
    Fcfs,

    /// <summary>Shortest job first, on the agent that is free first.</summary>
    Sjf,

    /// <summary>A static plan of the whole campaign, made when its first activity is ready (HEFT).</summary>
    Heft,

    /// <summary>FIFO order, on the agent with the lowest SWARM+ cost.</summary>
    SwarmPlus,

    /// <summary>A random draw among all eligible agents.</summary>
    Pbft,

    /// <summary>The SWARM+ cost, compared by repeatedly sampling a few agents until they agree.</summary>
    Snow,

    /// <summary>The order that is best by weighted objectives, with backfilling.</summary>
    Weighted,

    /// <summary>Swarm's policy, with the queue reordered as a language model advises.</summary>
    Llm,

    /// <summary>Swarm's policy, avoiding the agents at which a kind of work fails (a contextual bandit).</summary>
    Bandit,
}
