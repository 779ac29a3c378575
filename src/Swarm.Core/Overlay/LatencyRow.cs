namespace Swarm.Core.Overlay;

/// <summary>
/// This agent's one-way latency to each peer: half the minimum of the recent round trips. Delays only add to a round
/// trip, so the minimum is the best estimate.
/// </summary>
internal sealed class LatencyRow
{
    private const int Kept = 8;

    private readonly SortedDictionary<AgentId, Queue<int>> _peers = [];

    internal void Add(AgentId peer, long roundTripMicros)
    {
        if (!_peers.TryGetValue(peer, out Queue<int>? trips))
        {
            _peers[peer] = trips = new Queue<int>(Kept);
        }

        if (trips.Count == Kept)
        {
            trips.Dequeue();
        }

        trips.Enqueue((int)Math.Clamp(roundTripMicros / 2, 1, LatencyRows.MostMicros));
    }

    /// <summary>The one-way latency to a peer, in microseconds; 0 if it was not measured.</summary>
    internal int MicrosTo(AgentId peer) => _peers.TryGetValue(peer, out Queue<int>? trips) ? trips.Min() : 0;

    /// <summary>Drops the peers that are no longer members.</summary>
    internal void Keep(Func<AgentId, bool> isThere)
    {
        foreach (AgentId gone in _peers.Keys.Where(peer => !isThere(peer)).ToArray())
        {
            _peers.Remove(gone);
        }
    }
}
