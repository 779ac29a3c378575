using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;
using Swarm.Core.Topology;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Overlay;

/// <summary>
/// Measures latencies to other members and reports them to the ring committee: first the whole row, then the changes.
/// In a large swarm all members measure only a common set of landmarks, from which the other paths are estimated.
/// </summary>
internal sealed class LatencySurvey(CoreSettings settings, ReplicatedState state)
{
    /// <summary>The largest swarm in which every path is measured.</summary>
    internal const int MaxMeshSize = 200;

    private const int Landmarks = 32;
    private const int MaxUnmeasuredProbes = 8;
    private const long ResendMicros = 2_000_000;
    private const long UpdateMicros = 60_000_000;

    // A failed member loses its links too, and has left the view by then.
    private const long LinkSettleMicros = 5_000_000;

    private readonly PeerLatencies _row = new();
    private readonly HashSet<AgentId> _unlinked = [];
    private Instant? _linksChangedAt;
    private int[] _targets = [];
    private int[] _reported = [];
    private int _next;
    private Instant _beganAt;
    private Instant _reportedAt;
    private long _pauseMicros;

    /// <summary>
    /// The indexes of the members that all others measure: every member, or the landmarks of a large swarm.
    /// </summary>
    internal static IEnumerable<int> TargetsIn(MemberView view)
    {
        IEnumerable<int> places = Enumerable.Range(0, view.Members.Count);
        return view.Members.Count <= MaxMeshSize ? places
            : places.OrderBy(place => Rng.Mix(RendezvousHash.Hash(view.Members[place].Agent.Text))).Take(Landmarks);
    }

    /// <summary>Starts a new view, keeping earlier measurements.</summary>
    internal void Begin(MemberKey self, Instant now)
    {
        _targets = [.. TargetsIn(state.View).Where(place => state.View.Members[place].Agent != self.Agent)];
        _row.RetainOnly(agent => state.View.Find(agent) is not null);
        _reported = [];
        _next = 0;
        _beganAt = now;
    }

    /// <summary>
    /// The peers to probe with the next heartbeat: a few unmeasured ones, or else one in round-robin order.
    /// </summary>
    internal IEnumerable<AgentId> NextTargets()
    {
        int[] unknown = [.. _targets.Where(place => MicrosTo(place) == 0)];
        int[] asked = unknown.Length > 0 ? unknown : _targets;
        int count = Math.Min(asked.Length, unknown.Length > 0 ? MaxUnmeasuredProbes : 1);
        for (int i = 0; i < count; i++)
        {
            yield return state.View.Members[asked[_next++ % asked.Length]].Agent;
        }
    }

    internal void Add(AgentId peer, long roundTripMicros) => _row.Add(peer, roundTripMicros);

    /// <summary>Records whether a peer is reached without a forwarder.</summary>
    internal void OnPath(AgentId peer, bool isLinked, Instant now)
    {
        if (isLinked ? _unlinked.Remove(peer) : _unlinked.Add(peer))
        {
            _linksChangedAt ??= now;
        }
    }

    /// <summary>Sends a report to the committee if one is due.</summary>
    /// <returns>The report, for this agent's own use if it is on the committee; null if none was sent.</returns>
    internal PeerMessage.LatencyReport? Report(Committee committee, MemberKey self, Instant now, Outbox outbox)
    {
        bool isFirst = _reported.Length == 0;
        bool isDue = isFirst
            ? Array.TrueForAll(_targets, place => MicrosTo(place) > 0)
                || now.Since(_beganAt) >= settings.RowsWaitMicros
            : now.Since(_reportedAt) >= _pauseMicros || now.Since(_linksChangedAt ?? now) >= LinkSettleMicros;
        if (!isDue || _targets.Length == 0)
        {
            return null;
        }

        // Send the whole row twice, in case a message is lost, and then only changes.
        bool isWhole = isFirst || _pauseMicros < UpdateMicros;
        _pauseMicros = isFirst ? ResendMicros : UpdateMicros;
        _reportedAt = now;
        _linksChangedAt = null;
        _reported = isFirst ? new int[state.View.Members.Count] : _reported;
        int[] places =
        [
            .. _targets.Where(place => MicrosTo(place) > 0 && (isWhole || HasChanged(place))).Union(
                Enumerable.Range(0, _reported.Length).Where(place =>
                    IsUnlinked(place) ? isWhole || !WasUnlinked(place) : WasUnlinked(place))),
        ];
        if (places.Length == 0)
        {
            return null;
        }

        foreach (int place in places)
        {
            _reported[place] = MicrosTo(place);
        }

        PeerMessage.LatencyReport report = new(state.View.Epoch, places, [.. places.Select(place => _reported[place])]);
        foreach (MemberKey member in committee.Members.Where(member => member != self))
        {
            outbox.Send(member.Agent, report);
        }

        return report;
    }

    private int MicrosTo(int place) =>
        IsUnlinked(place) ? LatencyReports.NoLink : _row.MicrosTo(state.View.Members[place].Agent);

    private bool IsUnlinked(int place) =>
        state.Views.Protocol >= ProtocolVersion.RingMembership && _unlinked.Contains(state.View.Members[place].Agent);

    private bool WasUnlinked(int place) => _reported[place] == LatencyReports.NoLink;

    private bool HasChanged(int place) =>
        Math.Abs(MicrosTo(place) - _reported[place]) > Math.Max(500, _reported[place] / 10);
}
