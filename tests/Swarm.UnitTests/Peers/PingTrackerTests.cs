using Microsoft.Extensions.Time.Testing;
using Swarm.Agent.Peers.Links;
using Xunit;

namespace Swarm.UnitTests.Peers;

/// <summary>A failed peer is detected quickly, and a slow path gets a longer timeout.</summary>
public sealed class PingTrackerTests
{
    private static readonly TimeSpan s_shortest = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_longest = TimeSpan.FromSeconds(20);

    private readonly FakeTimeProvider _time = new();
    private readonly PingTracker _tracker;

    public PingTrackerTests() => _tracker = new PingTracker(s_shortest, s_longest, _time);

    [Fact]
    public void An_unanswered_ping_times_out_only_after_the_limit()
    {
        _time.Advance(TimeSpan.FromHours(1));
        Assert.False(_tracker.HasTimedOut());

        _tracker.OnPing();
        _time.Advance(s_shortest);
        _tracker.OnPing();
        Assert.False(_tracker.HasTimedOut());

        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.True(_tracker.HasTimedOut());
    }

    [Fact]
    public void A_ping_is_due_after_a_send_and_otherwise_periodically()
    {
        _tracker.Reset();
        Assert.True(_tracker.IsDue());
        Answer(TimeSpan.FromMilliseconds(1));
        Assert.False(_tracker.IsDue());

        _tracker.OnSend();
        Assert.True(_tracker.IsDue());
        _tracker.OnPing();
        Assert.True(_tracker.IsDue());
        _tracker.OnReply(isDatagramAcknowledged: false);
        Assert.False(_tracker.IsDue());

        _time.Advance(TimeSpan.FromSeconds(5));
        Assert.True(_tracker.IsDue());
    }

    [Fact]
    public void Answered_heartbeats_need_only_routine_pings()
    {
        Answer(TimeSpan.FromMilliseconds(1));
        for (int second = 0; second < s_longest.TotalSeconds; second++)
        {
            Assert.False(_tracker.IsDue(s_longest));
            _tracker.OnSend();
            _tracker.OnHeartbeat();
            _tracker.OnHeartbeatAnswered();
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.True(_tracker.IsDue(s_longest));
    }

    [Fact]
    public void An_unanswered_heartbeat_does_not_wait_for_the_routine_ping()
    {
        Answer(TimeSpan.FromMilliseconds(1));
        _tracker.OnHeartbeat();
        Assert.False(_tracker.IsDue(s_longest));
        _time.Advance(TimeSpan.FromMilliseconds(400));
        Assert.True(_tracker.IsDue(s_longest));

        Answer(TimeSpan.FromMilliseconds(1));
        Assert.False(_tracker.IsDue(s_longest));
    }

    [Fact]
    public void Datagrams_count_as_blocked_unless_the_last_prompt_reply_acknowledged_one()
    {
        Assert.False(_tracker.DatagramsArrive);
        Answer(TimeSpan.FromMilliseconds(150), isDatagramAcknowledged: true);

        // A late reply suggests loss on the path, which would also explain the missing datagram.
        Answer(TimeSpan.FromMilliseconds(351));
        _tracker.Reset();
        Assert.True(_tracker.DatagramsArrive);

        Answer(TimeSpan.FromMilliseconds(160));
        Assert.False(_tracker.DatagramsArrive);
    }

    [Fact]
    public void The_timeout_follows_the_reply_time()
    {
        Answer(TimeSpan.FromSeconds(1.5));
        Assert.Equal(TimeSpan.FromSeconds(6), _tracker.PingTimeout);

        for (int i = 0; i < 30; i++)
        {
            Answer(TimeSpan.FromMilliseconds(1));
        }

        Assert.Equal(s_shortest, _tracker.PingTimeout);
    }

    [Fact]
    public void Each_timeout_lengthens_the_next_one_up_to_the_maximum()
    {
        foreach (int seconds in (int[])[2, 8, 20, 20])
        {
            _tracker.Reset();
            Assert.Equal(TimeSpan.FromSeconds(seconds), _tracker.PingTimeout);
            _tracker.OnPing();
            _time.Advance(TimeSpan.FromSeconds(seconds + 1));
            Assert.True(_tracker.HasTimedOut());
        }
    }

    [Fact]
    public void A_lossy_path_gets_four_times_the_timeout()
    {
        _tracker.OnPing();
        _time.Advance(4 * s_shortest);
        Assert.False(_tracker.HasTimedOut(isLossy: true));

        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.True(_tracker.HasTimedOut(isLossy: true));
    }

    private void Answer(TimeSpan after, bool isDatagramAcknowledged = false)
    {
        _tracker.OnPing();
        _time.Advance(after);
        Assert.False(_tracker.HasTimedOut());
        _tracker.OnReply(isDatagramAcknowledged);
    }
}
