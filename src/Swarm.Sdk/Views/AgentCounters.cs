namespace Swarm.Sdk.Views;

/// <summary>What an agent counted since it began.</summary>
/// <param name="Folded">The sequence of the last entry it read.</param>
/// <param name="Decisions">Decisions it saw.</param>
/// <param name="RoundTimeouts">Rounds that were not decided in time.</param>
/// <param name="EntriesIgnored">Entries that did not stand.</param>
/// <param name="PeerMessagesDropped">Messages between agents that it dropped, for whatever reason.</param>
public sealed record AgentCounters(
    long Folded, long Decisions, long RoundTimeouts, long EntriesIgnored, long PeerMessagesDropped)
{
    /// <summary>Contents that it found damaged on its disk and does not use any more.</summary>
    public int Quarantined { get; init; }

    /// <summary>Requests of clients that it answered with an error.</summary>
    public long RequestsRefused { get; init; }

    /// <summary>
    /// The dropped messages by reason: <c>forged</c>, <c>malformed</c>, <c>late</c> or <c>early</c> for their view, and
    /// its own that stayed <c>unsent</c>. Reasons that never applied are left out.
    /// </summary>
    public IReadOnlyList<KeyValuePair<string, long>> Dropped { get; init; } = [];
}
