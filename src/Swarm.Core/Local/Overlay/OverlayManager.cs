using Swarm.Core.Local.Appends;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;

namespace Swarm.Core.Local.Overlay;

/// <summary>
/// An agent's overlay duties: measuring latencies, taking part in choosing the rings, and forwarding gossip.
/// </summary>
internal sealed class OverlayManager
{
    // An evaluation visits every member, which is too expensive for each of thousands of inputs per second.
    private const long EvaluationIntervalMicros = 50_000;

    private readonly OverlayAgreement _agreement;
    private MemberKey _self;
    private Instant _evaluatedAt = new(long.MinValue / 2);
    private bool _isDirty;

    internal OverlayManager(CoreSettings settings, ReplicatedState state, AppendTracker appends, Rng rng)
    {
        _agreement = new OverlayAgreement(settings, state, appends);
        Survey = new LatencySurvey(settings, state);
        Gossip = new GossipRouter(state, rng);
        Membership = new MembershipGossip(settings, state);
    }

    internal LatencySurvey Survey { get; }

    internal GossipRouter Gossip { get; }

    internal MembershipGossip Membership { get; }

    /// <summary>Starts a new view.</summary>
    internal void Begin(MemberKey self, Instant now)
    {
        _self = self;
        Gossip.Begin(self);
        Membership.Begin(self);
        Survey.Begin(self, now);
        _agreement.Begin(self, now);
    }

    /// <summary>Handles newly installed rings.</summary>
    internal void OnInstalled(Instant now) => _agreement.OnInstalled(now);

    /// <summary>Handles a member's message; false if it is not an overlay message.</summary>
    internal bool OnMessage(AgentInput.Peer peer, Instant now, Outbox outbox)
    {
        _isDirty = true;
        switch (peer.Message)
        {
            case PeerMessage.LatencyReport report:
                _agreement.OnLatencyReport(peer.From, report);
                return true;
            case PeerMessage.RingsProposed proposed:
                _agreement.OnProposed(peer.From, proposed.Rings, now, outbox);
                return true;
            case PeerMessage.RingsVoted voted:
                _agreement.OnVoted(peer.From, voted.Vote);
                return true;
            default:
                return false;
        }
    }

    /// <summary>Handles this member's own vote once it is signed.</summary>
    internal void OnSigned(PeerMessage.RingsVoted voted, Outbox outbox)
    {
        _isDirty = true;
        _agreement.OnSigned(voted, outbox);
    }

    /// <summary>Handles the result of a ring search or evaluation.</summary>
    internal void OnRingsComputed(RingTaskResult result, Instant now, Outbox outbox)
    {
        _isDirty = true;
        _agreement.OnRingsComputed(result, now, outbox);
    }

    /// <summary>Does the work that is due.</summary>
    internal void Work(Instant now, Outbox outbox)
    {
        bool isDue = now.Since(_evaluatedAt) >= EvaluationIntervalMicros;
        if (isDue)
        {
            _evaluatedAt = now;
            if (Survey.Report(_agreement.Committee, _self, now, outbox) is { } report)
            {
                _agreement.OnLatencyReport(_self, report);
            }
        }

        if (isDue || _isDirty)
        {
            _isDirty = false;
            _agreement.Work(now, outbox);
        }
    }
}
