using Swarm.Core.Membership;

namespace Swarm.Core.Overlay;

/// <summary>
/// An agent's overlay duties: measuring latencies, taking part in choosing the rings, and forwarding gossip.
/// </summary>
internal sealed class OverlayPart
{
    // An evaluation visits every member, which is too expensive for each of thousands of inputs per second.
    private const long LookMicros = 50_000;

    private readonly RingCouncil _council;
    private MemberKey _self;
    private Instant _lookedAt = new(long.MinValue / 2);
    private bool _isTouched;

    internal OverlayPart(CoreSettings settings, LogFold fold, AppendTable appends, Rng rng)
    {
        _council = new RingCouncil(settings, fold, appends);
        Survey = new LatencySurvey(settings, fold);
        Gossip = new Gossip(fold, rng);
    }

    internal LatencySurvey Survey { get; }

    internal Gossip Gossip { get; }

    /// <summary>Starts a new view.</summary>
    internal void Begin(MemberKey self, Instant now)
    {
        _self = self;
        Gossip.Begin(self);
        Survey.Begin(self, now);
        _council.Begin(self, now);
    }

    /// <summary>Handles newly installed rings.</summary>
    internal void OnInstalled(Instant now) => _council.OnInstalled(now);

    /// <summary>Handles a member's message; false if it is not an overlay message.</summary>
    internal bool OnHeard(AgentInput.Peer peer, Instant now, Outbox outbox)
    {
        _isTouched = true;
        switch (peer.Message)
        {
            case PeerMessage.LatenciesTold told:
                _council.OnTold(peer.From, told);
                return true;
            case PeerMessage.RingsProposed proposed:
                _council.OnProposed(peer.From, proposed.Rings, now, outbox);
                return true;
            case PeerMessage.RingsVoted voted:
                _council.OnVoted(peer.From, voted.Vote);
                return true;
            default:
                return false;
        }
    }

    /// <summary>Handles this member's own vote once it is signed.</summary>
    internal void OnSigned(PeerMessage.RingsVoted voted, Outbox outbox)
    {
        _isTouched = true;
        _council.OnSigned(voted, outbox);
    }

    /// <summary>Handles the result of a ring search or evaluation.</summary>
    internal void OnArranged(RingFinding finding, Instant now, Outbox outbox)
    {
        _isTouched = true;
        _council.OnArranged(finding, now, outbox);
    }

    /// <summary>Does the work that is due.</summary>
    internal void Work(Instant now, Outbox outbox)
    {
        bool isTime = now.Since(_lookedAt) >= LookMicros;
        if (isTime)
        {
            _lookedAt = now;
            if (Survey.Tell(_council.Committee, _self, now, outbox) is { } told)
            {
                _council.OnTold(_self, told);
            }
        }

        if (isTime || _isTouched)
        {
            _isTouched = false;
            _council.Work(now, outbox);
        }
    }
}
