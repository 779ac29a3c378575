using Swarm.Core.Local.Membership;
using Swarm.Core.Local.Overlay;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.UnitTests.Core.Overlay;
using Xunit;

namespace Swarm.UnitTests.Core.Membership;

/// <summary>When heartbeats and suspicions are sent, regardless of tick alignment.</summary>
public sealed class HeartbeatSenderTests
{
    private const int Members = 20;
    private const long TickMicros = 200_000;

    private readonly LogBuilder _log = new();
    private readonly MemberKey _self;
    private readonly FailureDetector _detector;
    private readonly HeartbeatSender _heartbeats;

    public HeartbeatSenderTests()
    {
        _self = _log.Gather(Members)[0];
        _detector = new FailureDetector(_log.Settings);
        _detector.Watch(_log.State.View.Members.Skip(1), _log.State.View, _self, new Instant(0));
        _heartbeats = new HeartbeatSender(
            _log.Settings, _detector, new LatencySurvey(_log.Settings, _log.State),
            new MembershipGossip(_log.Settings, _log.State));
    }

    [Fact]
    public void Unaligned_ticks_do_not_lower_the_heartbeat_rate() =>
        Assert.Equal(10_000_000 / _log.Settings.HeartbeatMicros, BeatsUntil(10_000_000, receivesFromOne: true).Count);

    [Fact]
    public void An_agent_that_receives_nothing_pauses_its_heartbeats_long_enough_to_be_suspected()
    {
        List<long> beats = BeatsUntil(30_000_000, receivesFromOne: false);

        long[] pauses = [.. beats.Skip(1).Zip(beats, (next, beat) => next - beat)
            .SkipWhile(pause => pause < _log.Settings.DeadAfterMicros)];
        Assert.InRange(pauses.Length, 4, 5);
        Assert.All(pauses, pause => Assert.InRange(
            pause, 2 * _log.Settings.DeadAfterMicros, (2 * _log.Settings.DeadAfterMicros) + (2 * TickMicros)));
    }

    [Fact]
    public void A_silent_member_is_suspected_at_the_next_tick()
    {
        long at = 0;
        while (!TickAt(at).Any(send => send.Message is PeerMessage.Suspected))
        {
            at += TickMicros;
        }

        Assert.InRange(at, _log.Settings.DeadAfterMicros, _log.Settings.DeadAfterMicros + TickMicros);
    }

    private List<long> BeatsUntil(long end, bool receivesFromOne)
    {
        List<long> beats = [];
        for (long at = 0; at < end; at += TickMicros)
        {
            if (receivesFromOne)
            {
                _detector.OnMessage(_log.State.View.Members[1].Key, new Instant(at));
            }

            if (TickAt(at).Any(send => send.Message is PeerMessage.Heartbeat))
            {
                beats.Add(at);
            }
        }

        return beats;
    }

    private IEnumerable<Effect.Send> TickAt(long micros)
    {
        Outbox outbox = new();
        _detector.OnInput(new Instant(micros));
        _heartbeats.OnTick(_log.State, _self, new Instant(micros), outbox);
        return outbox.Effects.OfType<Effect.Send>();
    }
}
