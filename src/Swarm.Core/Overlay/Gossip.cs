using Swarm.Core.Membership;

namespace Swarm.Core.Overlay;

/// <summary>
/// Broadcasts a message over the rings so that each member receives it once. It follows the origin's shortest-path
/// tree, which all members derive from the log, or floods all links if that failed. Recent messages are remembered and
/// not forwarded twice.
/// </summary>
internal sealed class Gossip(LogFold fold, Rng rng)
{
    private const int MostSeen = 4096;

    private readonly HashSet<(MemberKey Origin, long Number)> _seen = [];
    private readonly Queue<(MemberKey Origin, long Number)> _order = new();
    private MemberKey _self;

    /// <summary>Whether the swarm is too large for direct broadcasts.</summary>
    internal bool IsUsed => fold.View.Members.Count > ObserverRings.MostInMesh;

    /// <summary>The round-trip time to the farthest member.</summary>
    internal long ThereAndBackMicros =>
        2L * (fold.Rings.In(fold.View).Installed?.Diameter ?? LatencyRows.MostMicros);

    /// <summary>Starts a new view.</summary>
    internal void Begin(MemberKey self) => _self = self;

    /// <summary>Broadcasts a message.</summary>
    /// <param name="word">The message.</param>
    /// <param name="isWide">Whether to use all links, which costs more and routes around failed members.</param>
    /// <param name="outbox">Receives the sends.</param>
    internal void Say(PeerMessage.Needed word, bool isWide, Outbox outbox)
    {
        RingMap rings = fold.Rings.In(fold.View);

        // The number is unpredictable, so no member can suppress the message by sending another under that number
        // first.
        long number = (long)(rng.Nonce().Prefix >> 1);
        PeerMessage.Passed passed = new(_self, number, fold.View.Epoch, isWide ? -1 : rings.Generation, word);
        Remember((_self, number));
        Pass(passed, _self, outbox);
    }

    /// <summary>Forwards a received message.</summary>
    /// <returns>Whether it is new.</returns>
    internal bool OnHeard(MemberKey from, PeerMessage.Passed passed, Outbox outbox)
    {
        if (!fold.View.Has(passed.Origin) || !Remember((passed.Origin, passed.Number)))
        {
            return false;
        }

        Pass(passed, from, outbox);
        return true;
    }

    private void Pass(PeerMessage.Passed passed, MemberKey from, Outbox outbox)
    {
        RingMap current = fold.Rings.In(fold.View);
        RingMap? meant = Is(current, passed) ? current : fold.Rings.Before is { } before && Is(before, passed) ? before
            : null;
        MemberView view = (meant ?? current).View;
        int place = view.PlaceOf(_self.Agent);
        if (place < 0)
        {
            return;
        }

        IEnumerable<int> next = meant is null
            ? current.NeighboursOf(place) : meant.Next(view.PlaceOf(passed.Origin.Agent), place);
        foreach (AgentId agent in next.Select(node => view.Members[node].Agent).Where(agent => agent != from.Agent))
        {
            outbox.Send(agent, passed);
        }
    }

    private static bool Is(RingMap rings, PeerMessage.Passed passed) =>
        rings.View.Epoch == passed.Epoch && rings.Generation == passed.Generation
        && rings.View.PlaceOf(passed.Origin.Agent) >= 0;

    private bool Remember((MemberKey Origin, long Number) word)
    {
        if (!_seen.Add(word))
        {
            return false;
        }

        _order.Enqueue(word);
        if (_order.Count > MostSeen)
        {
            _seen.Remove(_order.Dequeue());
        }

        return true;
    }
}
