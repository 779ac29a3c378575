using Swarm.Core.Local.Overlay;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Membership;

/// <summary>
/// Sends and answers heartbeats, and measures round-trip times from the replies. In a small swarm heartbeats go to all
/// members. In a large one they go to this agent's observers, its fellow committee members and the next targets of the
/// latency survey. When there are many joiners, each sends only to the members, which admit it.
/// </summary>
internal sealed class HeartbeatSender(
    CoreSettings settings, FailureDetector detector, LatencySurvey survey, MembershipGossip gossip)
{
    private const int MaxOpen = 64;

    // An agent that replays the log late first sees the members as joiners.
    private const int MaxCandidateRecipients = 2 * ObserverRings.MaxMeshSize;

    private readonly SortedDictionary<long, Instant> _sent = [];
    private Instant _dueAt;
    private Instant _lastSentAt;
    private long _number;
    private bool _isVoter;

    private bool Probes => settings.Protocol >= ProtocolVersion.Probes;

    /// <summary>Sends the next heartbeat at the next tick, because a joiner appeared.</summary>
    internal void SendSoon() => _dueAt = default;

    /// <summary>Sends suspicion reports, and a heartbeat if one is due.</summary>
    internal void OnTick(ReplicatedState state, MemberKey self, Instant now, Outbox outbox)
    {
        if (detector.HasInboundLoss)
        {
            return;
        }

        _isVoter = state.Views.IsVoter(self.Agent);
        detector.SendSuspicions(state.View, self, gossip, now, outbox);
        if (now < _dueAt)
        {
            return;
        }

        // Ticks are irregular, so a late heartbeat does not delay the next one.
        _dueAt = (now.Since(_dueAt) < settings.HeartbeatMicros ? _dueAt : now).Plus(settings.HeartbeatMicros);
        if (detector.IsIsolated(now))
        {
            // Send rarely enough to be removed. If all members are isolated, these heartbeats reconnect them when the
            // network heals.
            if (now.Since(_lastSentAt) < 2 * settings.DeadAfterMicros)
            {
                return;
            }

            outbox.IsMute = false;
        }

        _lastSentAt = now;
        _sent[++_number] = now;
        if (_sent.Count > MaxOpen)
        {
            _sent.Remove(_sent.Keys.First());
        }

        PeerMessage.Heartbeat beat = new(_number, state.AppliedSequence, 0);
        IEnumerable<AgentId> probed = Probes ? detector.Unanswered(now) : [];
        foreach (AgentId agent in RecipientsIn(state, self).Union(probed).Where(agent => agent != self.Agent))
        {
            outbox.Send(agent, beat);
        }
    }

    private IEnumerable<AgentId> RecipientsIn(ReplicatedState state, MemberKey self) =>
        detector.Listeners is not { } observers
            ? (state.Views.Roster.Candidates.Count <= MaxCandidateRecipients
                ? state.Views.Roster.Candidates : state.View.Members)
                .Select(member => member.Agent)
            : observers.Union(survey.NextTargets()).Union(Enumerable.Range(0, state.View.Buckets)
                .Select(state.CommitteeOf)
                .Where(committee => committee.RankOf(self) >= 0)
                .SelectMany(committee => committee.Members.Select(member => member.Agent)));

    // A member observes at most one subject per ring.
    private static bool IsValidReport(MemberKey from, PeerMessage.Suspected suspected, ReplicatedState state) =>
        state.View.Find(from.Agent) is not null
        && state.Views.Roster.IsNewest(from)
        && suspected.Silent.Count <= ObserverRings.Count
        && suspected.Silent.All(agent => state.View.Find(agent) is not null);

    /// <summary>Handles the new reports that came over the rings. They do not show that an observer is alive.</summary>
    internal void OnForwarded(IEnumerable<SignedSuspicion> reports, ReplicatedState state, Instant now)
    {
        foreach (SignedSuspicion report in reports)
        {
            PeerMessage.Suspected suspected = new(state.View.Epoch, report.Silent);
            if (IsValidReport(report.Observer, suspected, state))
            {
                detector.OnSuspected(report.Observer, suspected, now);
            }
        }
    }

    /// <summary>Handles a heartbeat, a heartbeat reply or a suspicion report.</summary>
    internal void OnMessage(AgentInput.Peer peer, ReplicatedState state, Instant now, Outbox outbox)
    {
        if (peer.Message is PeerMessage.Suspected suspected)
        {
            if (suspected.Epoch == state.View.Epoch && IsValidReport(peer.From, suspected, state)
                && gossip.TryReplace(peer.From, suspected))
            {
                detector.OnSuspected(peer.From, suspected, now);
            }
        }
        else if (peer.Message is PeerMessage.Heartbeat { Echo: 0 } beat)
        {
            detector.OnHeartbeat(peer.From, beat.Number, now);
            if (!detector.HasInboundLoss)
            {
                outbox.Send(peer.From.Agent, new PeerMessage.Heartbeat(0, state.AppliedSequence, beat.Number));
                ProbeIfJoining(peer.From, state, outbox);
            }
        }
        else if (peer.Message is PeerMessage.Heartbeat reply && _sent.TryGetValue(reply.Echo, out Instant sent)
            && detector.OnAnswer(peer.From, reply.Echo))
        {
            long roundTripMicros = Math.Max(1, now.Since(sent));
            detector.OnRoundTrip(peer.From.Agent, roundTripMicros);
            survey.Add(peer.From.Agent, roundTripMicros);
        }
    }

    // The probe repeats the last heartbeat, because a new number would look like a loss to the other recipients.
    private void ProbeIfJoining(MemberKey peer, ReplicatedState state, Outbox outbox)
    {
        if (Probes && _isVoter && !state.Views.IsVoter(peer.Agent) && detector.TryProbe(peer, _number))
        {
            outbox.Send(peer.Agent, new PeerMessage.Heartbeat(_number, state.AppliedSequence, 0));
        }
    }
}
