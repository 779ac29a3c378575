using FsCheck;
using FsCheck.Fluent;
using Swarm.Agent.Peers;
using Xunit;

namespace Swarm.UnitTests.Peers;

/// <summary>Reconnect backoff for an unreachable peer: short at first, then once a minute.</summary>
public sealed class PeerLinkTests
{
    private static readonly TimeSpan s_longest = TimeSpan.FromSeconds(60);

    [Fact]
    public void Who_comes_back_is_met_soon_after_a_short_absence() => Check.QuickThrowOnFailure(Prop.ForAll(
        Gen.Choose(0, 100_000_000).Select(seconds => TimeSpan.FromMilliseconds(seconds)).ToArbitrary(),
        away =>
        {
            TimeSpan pause = PeerLink.Backoff(away, s_longest);
            Assert.InRange(pause, TimeSpan.FromMilliseconds(50), s_longest);
            Assert.True(pause <= away / 8 || pause == TimeSpan.FromMilliseconds(50), $"{pause} after {away}");
        }));

    // Each link lasts until the other process's equal backoff ends.
    [Fact]
    public void Two_processes_that_end_each_others_links_do_so_twice_a_second_at_most()
    {
        int links = 0;
        TimeSpan pause = TimeSpan.FromMilliseconds(50);
        for (TimeSpan at = TimeSpan.Zero; at < TimeSpan.FromMinutes(1); at += pause)
        {
            pause = PeerLink.BackoffAfter(pause, pause);
            links++;
        }

        Assert.InRange(links, 10, 120);
    }

    [Fact]
    public void A_link_that_lived_for_a_while_is_opened_again_at_once() => Assert.Equal(
        TimeSpan.FromMilliseconds(50), PeerLink.BackoffAfter(TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(2)));

    [Fact]
    public void In_a_day_a_peer_that_is_away_is_tried_once_a_minute_and_not_much_more()
    {
        int attempts = 0;
        for (TimeSpan away = TimeSpan.Zero; away < TimeSpan.FromDays(1); away += PeerLink.Backoff(away, s_longest))
        {
            attempts++;
        }

        Assert.InRange(attempts, 1440, 1440 + 100);
    }
}
