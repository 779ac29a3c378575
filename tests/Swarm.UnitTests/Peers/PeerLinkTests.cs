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
    public void The_backoff_is_at_most_an_eighth_of_the_outage() => Check.QuickThrowOnFailure(Prop.ForAll(
        Gen.Choose(0, 100_000_000).Select(seconds => TimeSpan.FromMilliseconds(seconds)).ToArbitrary(),
        outage =>
        {
            TimeSpan pause = PeerLink.Backoff(outage, s_longest);
            Assert.InRange(pause, TimeSpan.FromMilliseconds(50), s_longest);
            Assert.True(pause <= outage / 8 || pause == TimeSpan.FromMilliseconds(50), $"{pause} after {outage}");
        }));

    [Fact]
    public void Many_failed_peers_together_get_no_more_attempts_than_one() =>
        Assert.True(PeerLink.Backoff(default, s_longest, dialling: 16) >= 16 * PeerLink.Backoff(default, s_longest));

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
    public void An_unreachable_peer_is_retried_about_once_a_minute_over_a_day()
    {
        int attempts = 0;
        for (TimeSpan outage = TimeSpan.Zero; outage < TimeSpan.FromDays(1); outage += PeerLink.Backoff(
            outage, s_longest))
        {
            attempts++;
        }

        Assert.InRange(attempts, 1440, 1440 + 100);
    }
}
