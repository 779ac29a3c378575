using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Simulation.World;

/// <summary>The network between agents, with latency, loss, duplication and reordering.</summary>
internal sealed class SimNetwork
{
    private const int MostLossPermille = 950;

    private readonly SimClock _clock;
    private readonly SimMap _map;
    private readonly Rng _rng;
    private readonly SimLink[,] _links;

    internal SimNetwork(SimClock clock, SimMap map, Rng rng)
    {
        _clock = clock;
        _map = map;
        _rng = rng;
        _links = new SimLink[map.Agents, map.Agents];
        for (int i = 0; i < map.Agents * map.Agents; i++)
        {
            _links[i / map.Agents, i % map.Agents] = new SimLink();
        }
    }

    /// <summary>The paths of the pairs that cannot dial each other.</summary>
    internal required SimRoutes Routes { get; init; }

    /// <summary>How many of a thousand messages are lost on every link.</summary>
    internal int LossPermille { get; set; }

    /// <summary>How many of a thousand messages arrive twice.</summary>
    internal int DuplicatePermille { get; set; }

    /// <summary>The maximum random extra delay, which reorders messages.</summary>
    internal long JitterMicros { get; set; }

    /// <summary>The extra latency of every message.</summary>
    internal long ExtraMicros { get; set; }

    /// <summary>How many messages were sent.</summary>
    internal long Messages { get; private set; }

    /// <summary>The number of scheduling and consensus messages: bids, proposals and votes.</summary>
    internal long AgreementMessages { get; private set; }

    /// <summary>One direction between two agents.</summary>
    internal SimLink Link(int from, int to) => _links[from, to];

    /// <summary>Whether messages can pass in both directions.</summary>
    internal bool IsOpen(int one, int other) =>
        one == other || (!IsCut(one, other) && !IsCut(other, one));

    internal long RoundTripMicros(int one, int other) =>
        PathMicros(one, other) + PathMicros(other, one);

    /// <summary>Delivers a message, subject to the active faults.</summary>
    internal void Send(int from, int to, PeerMessage message, Action arrive)
    {
        Messages++;
        AgreementMessages += message is PeerMessage.BidSubmitted or PeerMessage.Proposal or PeerMessage.VoteCast
            or PeerMessage.PreparesCollected or PeerMessage.BallotChanged ? 1 : 0;
        SimLink link = _links[from, to];
        link.Sent++;
        int loss = Math.Min(MostLossPermille, LossPermille + PathLossPermille(from, to));
        if (IsCut(from, to) || _rng.Below(1000) < loss)
        {
            link.Dropped++;
            return;
        }

        int copies = _rng.Below(1000) < DuplicatePermille ? 2 : 1;
        for (int i = 0; i < copies; i++)
        {
            long delay = PathMicros(from, to);
            long held = Math.Max(0, link.HeldUntil - _clock.Now);
            _clock.After(Math.Max(delay, held), arrive);
        }
    }

    private bool IsCut(int from, int to) =>
        _links[from, to].Cuts > 0 || (Routes.Find(from, to) is { } route && !Routes.Works(route));

    private int PathLossPermille(int from, int to) => Routes.Find(from, to)?.Hops is { } hops
        ? hops.Zip(hops.Skip(1), (one, next) => _links[one, next].LossPermille).Sum()
        : _links[from, to].LossPermille;

    private long PathMicros(int from, int to) => Routes.Find(from, to)?.Hops is { } hops
        ? hops.Zip(hops.Skip(1), (one, next) => LatencyMicros(one, next, _links[one, next])).Sum()
        : LatencyMicros(from, to, _links[from, to]);

    private long LatencyMicros(int from, int to, SimLink link) =>
        _map.LatencyMicros(from, to, _rng) + ExtraMicros + link.ExtraMicros
        + (JitterMicros + link.JitterMicros is > 0 and long jitter ? _rng.Below(jitter) : 0);
}
