using Microsoft.Extensions.Time.Testing;
using Swarm.Agent.Peers.Links;
using Xunit;

namespace Swarm.UnitTests.Peers;

/// <summary>A failed peer is detected quickly, and a slow path gets a longer timeout.</summary>
public sealed class LinkPulseTests
{
    private static readonly TimeSpan s_shortest = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_longest = TimeSpan.FromSeconds(20);

    private readonly FakeTimeProvider _time = new();
    private readonly PingTracker _pulse;

    public LinkPulseTests() => _pulse = new PingTracker(s_shortest, s_longest, _time);

    [Fact]
    public void Who_is_asked_and_does_not_answer_is_lost_after_the_limit_and_not_before()
    {
        _time.Advance(TimeSpan.FromHours(1));
        Assert.False(_pulse.HasTimedOut());

        _pulse.OnPing();
        _time.Advance(s_shortest);
        _pulse.OnPing();
        Assert.False(_pulse.HasTimedOut());

        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.True(_pulse.HasTimedOut());
    }

    [Fact]
    public void Who_is_told_something_is_asked_soon_and_else_now_and_then()
    {
        _pulse.Reset();
        Assert.True(_pulse.IsDue);
        Answer(TimeSpan.FromMilliseconds(1));
        Assert.False(_pulse.IsDue);

        _pulse.OnSend();
        Assert.True(_pulse.IsDue);
        _pulse.OnPing();
        Assert.True(_pulse.IsDue);
        _pulse.OnReply(isDatagramAcknowledged: false);
        Assert.False(_pulse.IsDue);

        _time.Advance(TimeSpan.FromSeconds(5));
        Assert.True(_pulse.IsDue);
    }

    [Fact]
    public void Signs_of_life_count_as_blocked_until_one_is_heard_and_when_a_prompt_answer_knows_of_none()
    {
        Assert.False(_pulse.DatagramsArrive);
        Answer(TimeSpan.FromMilliseconds(150), isSignHeard: true);

        // A late reply suggests loss on the path, which would also explain the missing datagram.
        Answer(TimeSpan.FromMilliseconds(351));
        _pulse.Reset();
        Assert.True(_pulse.DatagramsArrive);

        Answer(TimeSpan.FromMilliseconds(160));
        Assert.False(_pulse.DatagramsArrive);
    }

    [Fact]
    public void Slow_answers_make_patient_and_quick_ones_impatient_again()
    {
        Answer(TimeSpan.FromSeconds(1.5));
        Assert.Equal(TimeSpan.FromSeconds(6), _pulse.PingTimeout);

        for (int i = 0; i < 30; i++)
        {
            Answer(TimeSpan.FromMilliseconds(1));
        }

        Assert.Equal(s_shortest, _pulse.PingTimeout);
    }

    [Fact]
    public void A_link_that_was_given_up_for_silence_is_given_more_time_the_next_time_and_never_more_than_the_longest()
    {
        foreach (int seconds in (int[])[2, 8, 20, 20])
        {
            _pulse.Reset();
            Assert.Equal(TimeSpan.FromSeconds(seconds), _pulse.PingTimeout);
            _pulse.OnPing();
            _time.Advance(TimeSpan.FromSeconds(seconds + 1));
            Assert.True(_pulse.HasTimedOut());
        }
    }

    [Fact]
    public void Over_a_lossy_line_an_answer_may_take_four_times_as_long()
    {
        _pulse.OnPing();
        _time.Advance(4 * s_shortest);
        Assert.False(_pulse.HasTimedOut(isLossy: true));

        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.True(_pulse.HasTimedOut(isLossy: true));
    }

    private void Answer(TimeSpan after, bool isSignHeard = false)
    {
        _pulse.OnPing();
        _time.Advance(after);
        Assert.False(_pulse.HasTimedOut());
        _pulse.OnReply(isSignHeard);
    }
}
