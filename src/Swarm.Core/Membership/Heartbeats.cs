using Swarm.Core.Overlay;

namespace Swarm.Core.Membership;

/// <summary>
/// Sends and answers heartbeats, and measures round-trip times from the replies. In a small swarm heartbeats go to all
/// members. In a large one they go to this agent's observers, its fellow committee members and the next targets of the
/// latency survey. When there are many joiners, each sends only to the members, which admit it.
/// </summary>
internal sealed class Heartbeats(CoreSettings settings, FailureDetector detector, LatencySurvey survey)
{
    private const int MaxOpen = 64;

    // An agent that replays the log late first sees the members as joiners.
    private const int MostInTouch = 2 * ObserverRings.MostInMesh;

    private readonly SortedDictionary<long, Instant> _sent = [];
    private Instant _dueAt;
    private Instant _saidAt;
    private long _number;

    /// <summary>Sends the next heartbeat at the next tick, because a joiner appeared.</summary>
    internal void Hurry() => _dueAt = default;

    /// <summary>Sends suspicion reports, and a heartbeat if one is due.</summary>
    internal void OnTick(LogFold fold, MemberKey self, Instant now, Outbox outbox)
    {
        if (detector.IsDeaf)
        {
            return;
        }

        detector.Tell(fold.View, self, now, outbox);
        if (now < _dueAt)
        {
            return;
        }

        // Ticks are irregular, so a late heartbeat does not delay the next one.
        _dueAt = (now.Since(_dueAt) < settings.HeartbeatMicros ? _dueAt : now).Plus(settings.HeartbeatMicros);
        if (detector.IsAlone(now))
        {
            // Send rarely enough to be removed. If all members are isolated, these heartbeats reconnect them when the
            // network heals.
            if (now.Since(_saidAt) < 2 * settings.DeadAfterMicros)
            {
                return;
            }

            outbox.IsMute = false;
        }

        _saidAt = now;
        _sent[++_number] = now;
        if (_sent.Count > MaxOpen)
        {
            _sent.Remove(_sent.Keys.First());
        }

        PeerMessage.Heartbeat beat = new(_number, fold.Folded, 0);
        foreach (AgentId agent in ListenersIn(fold, self).Where(agent => agent != self.Agent))
        {
            outbox.Send(agent, beat);
        }
    }

    private IEnumerable<AgentId> ListenersIn(LogFold fold, MemberKey self) =>
        detector.Listeners is not { } observers
            ? (fold.Views.Roster.Candidates.Count <= MostInTouch ? fold.Views.Roster.Candidates : fold.View.Members)
                .Select(member => member.Agent)
            : observers.Union(survey.Turn()).Union(Enumerable.Range(0, fold.View.Buckets)
                .Select(fold.CommitteeOf)
                .Where(committee => committee.RankOf(self) >= 0)
                .SelectMany(committee => committee.Members.Select(member => member.Agent)));

    // A member observes at most one subject per ring.
    private static bool IsOfObserver(MemberKey from, PeerMessage.Suspected suspected, LogFold fold) =>
        fold.View.Find(from.Agent) is not null
        && fold.Views.Roster.IsNewest(from)
        && suspected.Silent.Count <= ObserverRings.Count
        && suspected.Silent.All(agent => fold.View.Find(agent) is not null);

    /// <summary>Handles a heartbeat, a heartbeat reply or a suspicion report.</summary>
    internal void OnHeard(AgentInput.Peer peer, LogFold fold, Instant now, Outbox outbox)
    {
        if (peer.Message is PeerMessage.Suspected suspected)
        {
            if (suspected.Epoch == fold.View.Epoch && IsOfObserver(peer.From, suspected, fold))
            {
                detector.OnSuspected(peer.From, suspected, now);
            }
        }
        else if (peer.Message is PeerMessage.Heartbeat { Echo: 0 } beat)
        {
            detector.OnBeat(peer.From, beat.Number, now);
            if (!detector.IsDeaf)
            {
                outbox.Send(peer.From.Agent, new PeerMessage.Heartbeat(0, fold.Folded, beat.Number));
            }
        }
        else if (peer.Message is PeerMessage.Heartbeat answer && _sent.TryGetValue(answer.Echo, out Instant sent))
        {
            long roundTripMicros = Math.Max(1, now.Since(sent));
            detector.OnRoundTrip(peer.From.Agent, roundTripMicros);
            survey.Add(peer.From.Agent, roundTripMicros);
        }
    }
}
