using Swarm.Core.Local.Overlay;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Membership;

/// <summary>
/// Detects failed members from the absence of their messages; any message counts as a heartbeat. In a small swarm each
/// member uses its own observations. In a large swarm it follows the majority of a member's observers. Only a quorum
/// can remove a member, and a pause of this process causes no suspicion.
/// </summary>
internal sealed class FailureDetector(CoreSettings settings)
{
    // Each forwarder may have to move its own connection before it can offer a new path.
    private const long RerouteMicros = 2_500_000;
    private const int MaxReroutes = 3;

    private readonly Dictionary<AgentId, Peer> _peers = [];
    private readonly Dictionary<AgentId, int> _forwarders = [];
    private readonly SuspicionTracker _suspicions = new(settings);

    // One heartbeat interval, plus a margin for differing path latencies.
    private readonly long _correlationMicros = settings.HeartbeatMicros * 5 / 4;
    private int _others;
    private Instant _lastReceivedAt;
    private Instant _lastInput;
    private Instant _lastHeartbeatAt;

    /// <summary>This agent's own delays, which determine the failure timeout.</summary>
    internal LocalHealth Health { get; } = new(settings);

    /// <summary>Records an input. A long gap since the last one means that this process was paused.</summary>
    internal void OnInput(Instant now)
    {
        // A member with inbound loss sends nothing. If all members were in that state, no heartbeat would ever end it.
        if (now.Since(_lastInput) > settings.PausedAfterMicros
            || (HasInboundLoss && now.Since(_lastHeartbeatAt) > HeartbeatWindow.Size * settings.HeartbeatMicros))
        {
            ResetTimers(now);
        }

        _lastInput = now;
    }

    /// <summary>Restarts all silence timers, because this process could not have received earlier messages.</summary>
    internal void ResetTimers(Instant now)
    {
        HasInboundLoss = false;
        _lastReceivedAt = now;
        foreach (Peer peer in _peers.Values)
        {
            peer.ResetTimers(now);
        }
    }

    /// <summary>Sets the monitored peers to the given members and joiners.</summary>
    internal void Watch(IEnumerable<Member> members, MemberView view, MemberKey self, Instant now)
    {
        IReadOnlySet<AgentId> observed = _suspicions.Subjects;
        bool wasMesh = _suspicions.IsMesh;
        _suspicions.Reset(view, self);
        SortedDictionary<AgentId, MemberKey> wanted = [];
        foreach (Member member in members)
        {
            wanted[member.Agent] = member.Key;
        }

        foreach (AgentId gone in _peers.Keys.Where(agent => !wanted.ContainsKey(agent)).ToArray())
        {
            _peers.Remove(gone);
        }

        foreach (MemberKey key in wanted.Values)
        {
            if (!_peers.TryGetValue(key.Agent, out Peer? peer) || peer.Key != key)
            {
                _peers[key.Agent] = peer = new Peer(key) { LastSeen = now };
            }
            else if (!(wasMesh && _suspicions.IsMesh) && !observed.Contains(key.Agent))
            {
                // Whom this agent did not observe had no reason to be heard here, and few of its beats came here.
                peer.ResetTimers(now);
            }

            peer.IsMember = view.Has(key);
        }

        _others = view.Has(self) ? view.Members.Count - 1 : 0;
    }

    /// <summary>Starts monitoring a joiner.</summary>
    internal void Watch(MemberKey joining, Instant now) => _peers[joining.Agent] = new Peer(joining) { LastSeen = now };

    /// <summary>Handles an observer's suspicion report.</summary>
    internal void OnSuspected(MemberKey from, PeerMessage.Suspected suspected, Instant now) =>
        _suspicions.OnReport(from.Agent, suspected.Silent, now);

    /// <summary>Reports which of this agent's subjects are silent.</summary>
    internal void SendSuspicions(
        MemberView view, MemberKey self, MembershipGossip gossip, Instant now, Outbox outbox) =>
        _suspicions.SendReport(view, self, agent => IsMissed(agent, now), now, outbox, gossip);

    /// <inheritdoc cref="SuspicionTracker.Reported"/>
    internal IEnumerable<AgentId> Reported(Instant now) => _suspicions.Reported(now);

    /// <summary>
    /// The members that have left a report unanswered for half the timeout. It may not have reached them, so they are
    /// probed before they count as failed.
    /// </summary>
    internal IEnumerable<AgentId> Unanswered(Instant now) => Reported(now).Where(agent =>
        Math.Min(now.Since(_suspicions.ReportedSince(agent, now) ?? now), SilentMicros(agent, now))
            > settings.DeadAfterMicros / 2
        && !_suspicions.IsLost(agent, now));

    /// <summary>Records a new path to a peer. What the old one lost says nothing about it.</summary>
    internal void OnPath(AgentId agent, int forwarders)
    {
        bool wasRelayed = _forwarders.Remove(agent);
        if (forwarders > 0)
        {
            _forwarders[agent] = forwarders;
        }

        if ((wasRelayed || forwarders > 0) && _peers.TryGetValue(agent, out Peer? relayed))
        {
            relayed.Window = new HeartbeatWindow();
        }
    }

    /// <summary>The observers that need this agent's heartbeats; null if all members do.</summary>
    internal IReadOnlySet<AgentId>? Listeners => _suspicions.Observers.Count == 0 ? null : _suspicions.Observers;

    /// <summary>Whether there is no suspicion, so that no member needs checking.</summary>
    internal bool IsQuiet(Instant now) => _suspicions.IsQuiet(now);

    /// <summary>
    /// Whether a view change should wait briefly so that one view removes all failed members. That is the case if a
    /// member is suspected by several but not yet most of its observers, or was reported by one and has sent nothing
    /// since.
    /// </summary>
    internal bool IsUnsettled(Instant now) =>
        !_suspicions.IsMesh
        && _suspicions.Unconfirmed(now).Any(report =>
            (report.IsSuspect && now.Since(report.Since) < settings.RepeatMicros)
            || (LastSeenOf(report.Subject) < report.Since && !IsUnrefuted(report.Subject, now)));

    /// <summary>Records a message from a peer.</summary>
    internal void OnMessage(MemberKey from, Instant now)
    {
        if (_peers.TryGetValue(from.Agent, out Peer? peer) && peer.Key == from)
        {
            if (IsIsolated(now))
            {
                ForgetLostHeartbeats();
            }

            _lastReceivedAt = peer.LastSeen = now;
            peer.IsKnownAlive = true;
            peer.GraceMicros = Math.Min(MaxReroutes, _forwarders.GetValueOrDefault(from.Agent)) * RerouteMicros;
        }
    }

    // The heartbeats that were lost during an isolation say nothing about the links after it.
    private void ForgetLostHeartbeats()
    {
        foreach (Peer peer in _peers.Values)
        {
            peer.Window = new HeartbeatWindow();
        }
    }

    /// <summary>
    /// Whether this agent receives only a few heartbeats from most of its regular senders, which points to a fault on
    /// its own side. It then suspects no peer and stops sending, so that the others remove it. A partition is
    /// different: it delivers no heartbeats at all.
    /// </summary>
    internal bool HasInboundLoss { get; private set; }

    /// <summary>
    /// Whether this member has received nothing for the failure timeout. It cannot participate, even if its own
    /// messages arrive. This does not apply to a view of two, in which neither member can remove the other.
    /// </summary>
    internal bool IsIsolated(Instant now) =>
        _others > 1 && now.Since(_lastReceivedAt) - Health.TimeoutMicros is > 0 and var late && IsBeyondGrace(late);

    private bool IsBeyondGrace(long lateMicros) => _peers.Values.All(peer => lateMicros > peer.GraceMicros);

    /// <summary>Records a heartbeat. Gaps in the numbers measure message loss from that peer.</summary>
    internal void OnHeartbeat(MemberKey from, long number, Instant now)
    {
        _lastHeartbeatAt = now;
        if (_peers.TryGetValue(from.Agent, out Peer? peer) && peer.Key == from)
        {
            peer.Window.Add(number);
            (int senders, int sparse) = (0, 0);
            foreach (Peer regular in RegularSenders)
            {
                senders++;
                sparse += regular.Window.IsSparse ? 1 : 0;
            }

            HasInboundLoss = senders > 1 && sparse * 2 > senders;
        }
    }

    /// <summary>Whether this incarnation has answered a heartbeat, which shows that it hears this agent.</summary>
    internal bool HasAnswered(MemberKey key) => Find(key) is { HasAnswered: true };

    /// <summary>Records a probe; false if the peer has answered already, or was probed with this number.</summary>
    internal bool TryProbe(MemberKey key, long number)
    {
        if (Find(key) is not { HasAnswered: false } peer || peer.LastProbe == number)
        {
            return false;
        }

        peer.LastProbe = number;
        return true;
    }

    /// <summary>Records the answer to a heartbeat.</summary>
    /// <returns>Whether it measures a round trip, which the answer to a repeated heartbeat does not.</returns>
    internal bool OnAnswer(MemberKey from, long number)
    {
        Peer? peer = Find(from);
        peer?.HasAnswered = true;
        return number > (peer?.LastProbe ?? 0);
    }

    private Peer? Find(MemberKey key) => _peers.TryGetValue(key.Agent, out Peer? peer) && peer.Key == key ? peer : null;

    /// <summary>Records the round-trip time of a heartbeat.</summary>
    internal void OnRoundTrip(AgentId agent, long micros)
    {
        if (_peers.TryGetValue(agent, out Peer? peer))
        {
            peer.Measure(micros);
        }
    }

    /// <summary>Whether a member counts as failed.</summary>
    internal bool IsLost(AgentId agent, Instant now) =>
        _suspicions.IsMesh ? IsMissed(agent, now)
            : _suspicions.IsLost(agent, now) || IsUnrefuted(agent, now);

    /// <summary>Whether a member counts as failed, or several of its observers report it.</summary>
    internal bool IsSuspected(AgentId agent, Instant now) =>
        IsLost(agent, now) || (!_suspicions.IsMesh && _suspicions.IsSuspect(agent, now));

    // An observer reported the member, and this agent has received nothing from it for the failure timeout. When a
    // whole site fails, some of its members have too few observers left for a majority, so each agent falls back on its
    // own observations.
    private bool IsUnrefuted(AgentId agent, Instant now) =>
        _suspicions.ReportedSince(agent, now) is { } since
        && Math.Min(now.Since(since), SilentMicros(agent, now)) - GraceMicros(agent) > Health.TimeoutMicros;

    private long GraceMicros(AgentId agent) => _peers.GetValueOrDefault(agent)?.GraceMicros ?? 0;

    // The peers that send this agent heartbeats, which are few in a large swarm; this runs on every heartbeat. An agent
    // that has not yet read the view that admitted it does not know its subjects, and uses the members whose heartbeats
    // arrive.
    private IEnumerable<Peer> RegularSenders => _suspicions.IsMesh ? _peers.Values
        : _suspicions.Subjects.Count == 0 ? _peers.Values.Where(peer => peer.IsMember && peer.Window.HasAny)
        : _suspicions.Subjects.Select(agent => _peers.GetValueOrDefault(agent)).OfType<Peer>();

    private Instant LastSeenOf(AgentId agent) => _peers.GetValueOrDefault(agent)?.LastSeen ?? default;

    /// <summary>Whether this incarnation has sent a message and is not currently missed.</summary>
    internal bool IsAlive(MemberKey key, Instant now) =>
        _peers.TryGetValue(key.Agent, out Peer? peer)
            && peer.Key == key
            && peer.IsKnownAlive
            && !IsMissed(key.Agent, now);

    // The peer is silent, or too many of its heartbeats are lost.
    private bool IsMissed(AgentId agent, Instant now) =>
        !HasInboundLoss && (IsSilent(agent, now) || _peers.GetValueOrDefault(agent)?.Window.IsSparse == true);

    // Members that fail together were last seen at different times. Once one is missed, those that have been silent for
    // nearly as long are missed too, so that one view removes them all.
    private bool IsSilent(AgentId agent, Instant now) =>
        SilentMicros(agent, now) - GraceMicros(agent) is var silent
        && (silent > Health.TimeoutMicros
            || (silent > Health.TimeoutMicros - _correlationMicros && IsAnyPeerMissed(now)));

    private bool IsAnyPeerMissed(Instant now) => _suspicions.IsMesh
        ? _peers.Values.Any(peer => peer.IsMember && now.Since(peer.LastSeen) - peer.GraceMicros > Health.TimeoutMicros)
        : !_suspicions.IsQuiet(now);

    /// <summary>The time since a peer's last message; 0 if it is not monitored.</summary>
    internal long SilentMicros(AgentId agent, Instant now) =>
        _peers.TryGetValue(agent, out Peer? peer) ? now.Since(peer.LastSeen) : 0;

    /// <summary>The smoothed round-trip time to a peer; 0 if none was measured.</summary>
    internal long RoundTripMicros(AgentId agent) => _peers.GetValueOrDefault(agent)?.RoundTripMicros ?? 0;

    /// <summary>
    /// The smoothed round-trip time plus four deviations, which few replies exceed; 0 if none was measured.
    /// </summary>
    internal long RoundTripBoundMicros(AgentId agent) =>
        _peers.GetValueOrDefault(agent) is { RoundTripMicros: > 0 } peer
            ? peer.RoundTripMicros + (4 * peer.DeviationMicros) : 0;

    /// <summary>The detector's state for one peer.</summary>
    private sealed class Peer(MemberKey key)
    {
        internal MemberKey Key { get; } = key;

        internal Instant LastSeen { get; set; }

        /// <summary>Whether it is in the view. Otherwise it is a joiner, whose silence is not a failure.</summary>
        internal bool IsMember { get; set; }

        internal bool IsKnownAlive { get; set; }

        internal bool HasAnswered { get; set; }

        internal long LastProbe { get; set; }

        /// <summary>
        /// The extra time for a reroute. It follows the path at the last message, so that the search for a path to a
        /// dead neighbour does not delay its removal.
        /// </summary>
        internal long GraceMicros { get; set; }

        internal HeartbeatWindow Window { get; set; } = new();

        internal void ResetTimers(Instant now)
        {
            LastSeen = now;
            Window = new HeartbeatWindow();
        }

        internal long RoundTripMicros { get; private set; }

        internal long DeviationMicros { get; private set; }

        internal void Measure(long micros)
        {
            if (RoundTripMicros == 0)
            {
                RoundTripMicros = micros;
                DeviationMicros = micros / 2;
                return;
            }

            long error = micros - RoundTripMicros;
            RoundTripMicros = Math.Max(1, RoundTripMicros + (error / 8));
            DeviationMicros += (Math.Abs(error) - DeviationMicros) / 4;
        }
    }
}
