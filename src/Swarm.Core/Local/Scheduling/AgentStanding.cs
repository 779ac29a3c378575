namespace Swarm.Core.Local.Scheduling;

/// <summary>How much of a kind of work the bandit policy gives an agent.</summary>
internal enum AgentStanding
{
    /// <summary>As much as any other policy would.</summary>
    Trusted,

    /// <summary>One activity, to learn whether it has recovered.</summary>
    OnTrial,

    /// <summary>None for now.</summary>
    Avoided,
}
