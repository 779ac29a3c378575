namespace Swarm.Sdk.Views;

/// <summary>An agent's counters since it started.</summary>
/// <param name="Folded">The sequence number of the last log entry applied.</param>
/// <param name="Decisions">Consensus decisions seen.</param>
/// <param name="RoundTimeouts">Consensus rounds that timed out.</param>
/// <param name="EntriesIgnored">Log entries ignored as invalid.</param>
/// <param name="PeerMessagesDropped">Peer messages dropped, for any reason.</param>
public sealed record AgentCounters(
    long Folded, long Decisions, long RoundTimeouts, long EntriesIgnored, long PeerMessagesDropped)
{
    /// <summary>Corrupt blobs found on its disk and quarantined.</summary>
    public int Quarantined { get; init; }

    /// <summary>Messages sent to peers, with heartbeats; 0 if the agent is too old to report them.</summary>
    public long PeerMessagesSent { get; init; }

    /// <summary>How often the rules of a lab took effect: <c>lost</c>, <c>cut</c> and <c>delayed</c>.</summary>
    internal IReadOnlyList<KeyValuePair<string, long>> LabImpaired { get; init; } = [];

    /// <summary>Client requests answered with an error.</summary>
    public long RequestsRefused { get; init; }

    /// <summary>
    /// The dropped messages by reason: <c>forged</c>, <c>malformed</c>, <c>late</c> or <c>early</c> for their view, and
    /// <c>unsent</c> for outgoing ones. Reasons with no count are omitted.
    /// </summary>
    public IReadOnlyList<KeyValuePair<string, long>> Dropped { get; init; } = [];
}
