namespace Swarm.Core.Topology;

/// <summary>
/// This agent's one-way latency to each peer: half the minimum of the recent round trips. Delays only add to a round
/// trip, so the minimum is the best estimate.
/// </summary>
internal sealed class PeerLatencies
{
    private const int MaxSamples = 8;

    private readonly SortedDictionary<AgentId, Queue<int>> _peers = [];

    internal void Add(AgentId peer, long roundTripMicros)
    {
        if (!_peers.TryGetValue(peer, out Queue<int>? trips))
        {
            _peers[peer] = trips = new Queue<int>(MaxSamples);
        }

        if (trips.Count == MaxSamples)
        {
            trips.Dequeue();
        }

        trips.Enqueue((int)Math.Clamp(roundTripMicros / 2, 1, LatencyReports.MaxMicros));
    }

    /// <summary>The one-way latency to a peer, in microseconds; 0 if it was not measured.</summary>
    internal int MicrosTo(AgentId peer) => _peers.TryGetValue(peer, out Queue<int>? trips) ? trips.Min() : 0;

    /// <summary>Drops the peers that are no longer members.</summary>
    internal void RetainOnly(Func<AgentId, bool> isMember)
    {
        foreach (AgentId gone in _peers.Keys.Where(peer => !isMember(peer)).ToArray())
        {
            _peers.Remove(gone);
        }
    }
}
