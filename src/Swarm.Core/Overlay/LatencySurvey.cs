using Swarm.Core.Membership;
using Swarm.Core.Scheduling;

namespace Swarm.Core.Overlay;

/// <summary>
/// Measures latencies to other members and reports them to the ring committee: first the whole row, then the changes.
/// In a large swarm all members measure only a common set of landmarks, from which the other paths are estimated.
/// </summary>
internal sealed class LatencySurvey(CoreSettings settings, LogFold fold)
{
    /// <summary>The largest swarm in which every path is measured.</summary>
    internal const int MostInMesh = 200;

    private const int Landmarks = 32;
    private const int UnknownAtOnce = 8;
    private const long AgainMicros = 2_000_000;
    private const long SeldomMicros = 60_000_000;

    private readonly LatencyRow _row = new();
    private int[] _targets = [];
    private int[] _told = [];
    private int _next;
    private Instant _beganAt;
    private Instant _toldAt;
    private long _pauseMicros;

    /// <summary>
    /// The indexes of the members that all others measure: every member, or the landmarks of a large swarm.
    /// </summary>
    internal static IEnumerable<int> PlacesIn(MemberView view)
    {
        IEnumerable<int> places = Enumerable.Range(0, view.Members.Count);
        return view.Members.Count <= MostInMesh ? places
            : places.OrderBy(place => Rng.Mix(Spread.Hash(view.Members[place].Agent.Text))).Take(Landmarks);
    }

    /// <summary>Starts a new view, keeping earlier measurements.</summary>
    internal void Begin(MemberKey self, Instant now)
    {
        _targets = [.. PlacesIn(fold.View).Where(place => fold.View.Members[place].Agent != self.Agent)];
        _row.Keep(agent => fold.View.Find(agent) is not null);
        _told = [];
        _next = 0;
        _beganAt = now;
    }

    /// <summary>
    /// The peers to probe with the next heartbeat: a few unmeasured ones, or else one in round-robin order.
    /// </summary>
    internal IEnumerable<AgentId> Turn()
    {
        int[] unknown = [.. _targets.Where(place => MicrosTo(place) == 0)];
        int[] asked = unknown.Length > 0 ? unknown : _targets;
        int count = Math.Min(asked.Length, unknown.Length > 0 ? UnknownAtOnce : 1);
        for (int i = 0; i < count; i++)
        {
            yield return fold.View.Members[asked[_next++ % asked.Length]].Agent;
        }
    }

    internal void Add(AgentId peer, long roundTripMicros) => _row.Add(peer, roundTripMicros);

    /// <summary>Sends a report to the committee if one is due.</summary>
    /// <returns>The report, for this agent's own use if it is on the committee; null if none was sent.</returns>
    internal PeerMessage.LatenciesTold? Tell(Committee committee, MemberKey self, Instant now, Outbox outbox)
    {
        bool isFirst = _told.Length == 0;
        bool isTime = isFirst
            ? Array.TrueForAll(_targets, place => MicrosTo(place) > 0)
                || now.Since(_beganAt) >= settings.RowsWaitMicros
            : now.Since(_toldAt) >= _pauseMicros;
        if (!isTime || _targets.Length == 0)
        {
            return null;
        }

        // Send the whole row twice, in case a message is lost, and then only changes.
        bool isWhole = isFirst || _pauseMicros < SeldomMicros;
        _pauseMicros = isFirst ? AgainMicros : SeldomMicros;
        _toldAt = now;
        _told = isFirst ? new int[fold.View.Members.Count] : _told;
        int[] places = [.. _targets.Where(place => MicrosTo(place) > 0 && (isWhole || HasChanged(place)))];
        if (places.Length == 0)
        {
            return null;
        }

        foreach (int place in places)
        {
            _told[place] = MicrosTo(place);
        }

        PeerMessage.LatenciesTold told = new(fold.View.Epoch, places, [.. places.Select(place => _told[place])]);
        foreach (MemberKey member in committee.Members.Where(member => member != self))
        {
            outbox.Send(member.Agent, told);
        }

        return told;
    }

    private int MicrosTo(int place) => _row.MicrosTo(fold.View.Members[place].Agent);

    private bool HasChanged(int place) =>
        Math.Abs(MicrosTo(place) - _told[place]) > Math.Max(500, _told[place] / 10);
}
