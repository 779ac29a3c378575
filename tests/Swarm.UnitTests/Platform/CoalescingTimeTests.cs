using Microsoft.Extensions.Time.Testing;
using Swarm.Agent.Platform;
using Xunit;

namespace Swarm.UnitTests.Platform;

public sealed class CoalescingTimeTests
{
    private readonly FakeTimeProvider _clock = new();
    private readonly List<long> _fired = [];
    private readonly CoalescingTime _time;
    private long _millis;

    public CoalescingTimeTests() => _time = new CoalescingTime(_clock);

    [Theory]
    [InlineData(200, new long[] { 70, 200, 400, 600, 800, 1000 })]
    [InlineData(500, new long[] { 70, 400, 800 })]
    [InlineData(190, new long[] { 70, 260, 450, 640, 830 })]
    public void A_slow_timer_moves_to_the_grid_and_a_fast_one_does_not(int period, long[] expected)
    {
        using ITimer timer = Start(period);

        Pass(1000);

        Assert.Equal(expected, _fired);
    }

    [Fact]
    public void A_timer_on_the_grid_can_be_made_fast_and_stopped()
    {
        using ITimer timer = Start(200);
        Pass(200);

        timer.Change(TimeSpan.FromMilliseconds(5), TimeSpan.FromMilliseconds(5));
        Pass(10);
        timer.Change(Timeout.InfiniteTimeSpan, TimeSpan.FromMilliseconds(200));
        Pass(1000);

        Assert.Equal([70, 200, 205, 210], _fired);
    }

    [Fact]
    public void Timers_that_start_apart_fire_together_and_end_apart()
    {
        ITimer first = Start(200);
        Pass(50);
        using ITimer second = Start(400);
        Pass(750);
        first.Dispose();
        Pass(400);

        Assert.Equal([70, 120, 200, 400, 400, 600, 800, 800, 1200], _fired);
    }

    [Fact]
    public void The_grid_starts_again_after_its_last_timer_has_ended()
    {
        Start(200).Dispose();
        Pass(1050);
        using ITimer timer = Start(200);
        Pass(400);

        Assert.Equal([1120, 1250, 1450], _fired);
    }

    private ITimer Start(int period) => _time.CreateTimer(
        _ => _fired.Add(_millis), null, TimeSpan.FromMilliseconds(70), TimeSpan.FromMilliseconds(period));

    private void Pass(int millis)
    {
        for (int i = 0; i < millis; i++)
        {
            _millis++;
            _clock.Advance(TimeSpan.FromMilliseconds(1));
        }
    }
}
