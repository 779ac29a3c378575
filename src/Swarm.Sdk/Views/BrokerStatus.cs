namespace Swarm.Sdk.Views;

/// <summary>An agent's view of the broker.</summary>
/// <param name="Address">The broker's address.</param>
/// <param name="IsOwn">Whether this agent started the broker.</param>
/// <param name="Durability">A description of what an acknowledgement guarantees.</param>
/// <param name="IsConnected">Whether the broker is reachable.</param>
/// <param name="ClockAhead">
/// How far the broker's clock is ahead of the agent's, negative if it is behind; null while the broker is unreachable.
/// </param>
public sealed record BrokerStatus(
    string Address, bool IsOwn, string Durability, bool IsConnected, TimeSpan? ClockAhead)
{
    /// <summary>The number of agents that keep a copy of the log; 0 for an external broker.</summary>
    public int LogCopies { get; init; }
}
