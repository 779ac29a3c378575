using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State;
using Swarm.Core.State.Overlay;
using Swarm.Core.Topology;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Overlay;

/// <summary>
/// Broadcasts a message over the rings so that each member receives it once. It follows the origin's shortest-path
/// tree, which all members derive from the log, or floods all links if that failed. Recent messages are remembered and
/// not forwarded twice.
/// </summary>
internal sealed class GossipRouter(ReplicatedState state, Rng rng)
{
    private const int MaxSeen = 4096;

    private readonly HashSet<(MemberKey Origin, long Number)> _seen = [];
    private readonly Queue<(MemberKey Origin, long Number)> _order = new();
    private MemberKey _self;

    /// <summary>Whether the swarm is too large for direct broadcasts.</summary>
    internal bool IsEnabled => state.View.Members.Count > ObserverRings.MaxMeshSize;

    /// <summary>The round-trip time to the farthest member.</summary>
    internal long RoundTripMicros =>
        2L * (state.Rings.In(state.View).Installed?.Diameter ?? LatencyReports.MaxMicros);

    /// <summary>Starts a new view.</summary>
    internal void Begin(MemberKey self) => _self = self;

    /// <summary>Broadcasts a message.</summary>
    /// <param name="message">The message.</param>
    /// <param name="flood">Whether to use all links, which costs more and routes around failed members.</param>
    /// <param name="outbox">Receives the sends.</param>
    internal void Broadcast(PeerMessage.DataQuery message, bool flood, Outbox outbox)
    {
        RingMap rings = state.Rings.In(state.View);

        // The number is unpredictable, so no member can suppress the message by sending another under that number
        // first.
        long number = (long)(rng.Nonce().Prefix >> 1);
        PeerMessage.Gossiped gossip = new(_self, number, state.View.Epoch, flood ? -1 : rings.Generation, message);
        Remember((_self, number));
        Forward(gossip, _self, outbox);
    }

    /// <summary>Forwards a received message.</summary>
    /// <returns>Whether it is new.</returns>
    internal bool OnMessage(MemberKey from, PeerMessage.Gossiped gossip, Outbox outbox)
    {
        if (!state.View.Has(gossip.Origin) || !Remember((gossip.Origin, gossip.Number)))
        {
            return false;
        }

        Forward(gossip, from, outbox);
        return true;
    }

    private void Forward(PeerMessage.Gossiped gossip, MemberKey from, Outbox outbox)
    {
        RingMap current = state.Rings.In(state.View);
        RingMap? matching =
            Matches(current, gossip) ? current : state.Rings.Previous is { } before && Matches(before, gossip) ? before
            : null;
        MemberView view = (matching ?? current).View;
        int place = view.IndexOf(_self.Agent);
        if (place < 0)
        {
            return;
        }

        IEnumerable<int> next = matching is null
            ? current.NeighboursOf(place) : matching.NextHops(view.IndexOf(gossip.Origin.Agent), place);
        foreach (AgentId agent in next.Select(node => view.Members[node].Agent).Where(agent => agent != from.Agent))
        {
            outbox.Send(agent, gossip);
        }
    }

    private static bool Matches(RingMap rings, PeerMessage.Gossiped gossip) =>
        rings.View.Epoch == gossip.Epoch && rings.Generation == gossip.Generation
        && rings.View.IndexOf(gossip.Origin.Agent) >= 0;

    private bool Remember((MemberKey Origin, long Number) message)
    {
        if (!_seen.Add(message))
        {
            return false;
        }

        _order.Enqueue(message);
        if (_order.Count > MaxSeen)
        {
            _seen.Remove(_order.Dequeue());
        }

        return true;
    }
}
