using Swarm.Simulation.Memberships;
using Xunit;

namespace Swarm.UnitTests.Core.Membership;

/// <summary>
/// The test scenarios of Rapid and memberlist (docs/membership.md): agents join and fail, and the remaining ones agree
/// on the view. They run at 17 sites in virtual time.
/// </summary>
public sealed class MembershipStoryTests
{
    private const long HeartbeatMicros = 500_000;
    private const long SoonMicros = 5_000_000;

    // Up to sixteen simultaneous joiners are not batched, and the requests of those far from the broker are appended
    // later.
    private const int FewViews = 4;

    [Theory]
    [InlineData(10)]
    [InlineData(20)]
    public void One_founds_and_the_others_join_one_after_another(int agents)
    {
        MembershipStory story = new(1, agents);
        for (int next = 0; next < agents; next++)
        {
            story.Start(next..(next + 1));

            Assert.Equal(1, story.Settle());
            Assert.InRange(story.SpreadMicros, 0, 250_000);
        }
    }

    [Theory]
    [InlineData(1, 100, 8)]
    [InlineData(20, 50, 4)]
    public void Many_join_at_once(int first, int more, int views)
    {
        MembershipStory story = new(1, first + more);
        story.Start(..first);
        story.Settle();

        story.Start(first..);

        Assert.InRange(story.Settle(), 1, views);
        Assert.InRange(story.TookMicros, 1, SoonMicros);
    }

    [Theory]
    [InlineData(5, 1)]
    [InlineData(50, 12)]
    [InlineData(50, 16)]
    public void Some_die_at_once(int agents, int dead)
    {
        MembershipStory story = Gathered(agents, agents);

        story.Kill(1..(dead + 1));

        Assert.Equal(1, story.Settle());
        Assert.InRange(story.TookMicros, 1, SoonMicros);
    }

    [Fact]
    public void Some_die_while_others_join()
    {
        MembershipStory story = Gathered(30, 40);

        story.Kill(5..10);
        story.Start(30..);

        Assert.InRange(story.Settle(), 1, FewViews);
    }

    // Only half of the members would admit the joiner.
    [Theory]
    [InlineData(12)]
    [InlineData(30)]
    public void The_dead_are_left_out_though_only_some_hear_a_newcomer(int members)
    {
        MembershipStory story = Gathered(members, members + 1);
        story.StartHalfHeard(members, ..(members / 2));
        story.Rest(10 * HeartbeatMicros);

        story.Kill(1..2);

        Assert.Equal(1, story.Settle());
        Assert.InRange(story.TookMicros, 1, 2 * SoonMicros);
    }

    [Fact]
    public void Whoever_founded_is_not_needed_to_join()
    {
        MembershipStory story = Gathered(5, 15);
        story.Kill(..1);
        story.Settle();

        story.Start(5..);

        story.Settle();
    }

    [Fact]
    public void Some_are_reached_by_nobody()
    {
        MembershipStory story = Gathered(50, 50);

        story.Isolate(10..20);

        Assert.Equal(1, story.Settle());
    }

    [Theory]
    [InlineData(3, 1)]
    [InlineData(5, 1)]
    [InlineData(16, 3)]
    public void Who_hears_nobody_is_left_out_though_it_is_heard(int agents, int deaf)
    {
        MembershipStory story = Gathered(agents, agents);

        story.Deafen(1..(deaf + 1));

        Assert.Equal(1, story.Settle());
        Assert.InRange(story.TookMicros, 1, 2 * SoonMicros);
    }

    // The survivor stops sending heartbeats, but still claims the others as lost in the log.
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(10)]
    public void A_lone_survivor_goes_on_without_the_others(int agents)
    {
        MembershipStory story = Gathered(agents, agents);

        story.Kill(1..);

        Assert.Equal(1, story.Settle());
        Assert.InRange(story.TookMicros, 1, 3 * SoonMicros);
    }

    // Killing one member shows that they have reconnected: the others detect it and agree on a view.
    [Theory]
    [InlineData(4, 1)]
    [InlineData(4, 3)]
    [InlineData(4, 4)]
    [InlineData(20, 20)]
    public void Who_heard_nobody_for_a_while_find_each_other_again(int agents, int alone)
    {
        MembershipStory story = Gathered(agents, agents);
        story.Isolate(..alone);
        story.Rest(100 * HeartbeatMicros);

        story.Reconnect(..alone);
        story.Rest(SoonMicros);
        story.Settle();

        story.Kill(1..2);
        Assert.Equal(1, story.Settle());
        Assert.InRange(story.TookMicros, 1, SoonMicros);
    }

    [Fact]
    public void The_first_hundred_signs_of_life_of_some_are_lost()
    {
        MembershipStory story = Gathered(50, 50);
        story.Silence(40..);
        Assert.Equal(1, story.Settle());
        story.Rest(100 * HeartbeatMicros);

        story.Unsilence(40..);

        story.Settle();
    }

    [Fact]
    public void Who_asks_to_join_may_not_hear_whether_it_was_written()
    {
        MembershipStory story = Gathered(10, 30);
        story.LoseAnswers(500);

        story.Start(10..20);
        story.Rest(HeartbeatMicros);
        story.Kill(1..3);
        story.Start(20..);

        story.Settle();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(5)]
    public void Who_was_left_out_comes_back(int dead)
    {
        MembershipStory story = Gathered(20, 20);
        story.Kill(1..(dead + 1));
        story.Settle();

        story.Revive(1..(dead + 1));

        Assert.InRange(story.Settle(), 1, dead == 1 ? 1 : FewViews);
    }

    [Theory]
    [InlineData(10, 4)]
    [InlineData(20, 12)]
    public void After_a_power_cut_fewer_than_a_quorum_come_back(int agents, int back)
    {
        MembershipStory story = Gathered(agents, agents);
        story.Kill(..);

        story.Revive(..back);

        story.Settle();
    }

    [Theory]
    [InlineData(2, 1)]
    [InlineData(5, 3)]
    public void All_say_goodbye_and_some_come_back(int agents, int back)
    {
        MembershipStory story = Gathered(agents, agents);
        story.Leave(..);
        story.Rest(HeartbeatMicros);
        story.End(..);

        story.Revive(..back);

        story.Settle();
    }

    [Fact]
    public void Who_restarts_again_and_again_within_one_view_is_a_member_once()
    {
        const int Restarts = 5;
        MembershipStory story = Gathered(20, 20);
        int asked = story.Asked;

        // This agent is next to the broker, so its entries are appended before the others can agree on a view.
        Range one = 17..18;
        for (int restart = 0; restart < Restarts; restart++)
        {
            story.Kill(one);
            story.Revive(one);
            story.Rest(HeartbeatMicros / 50);
        }

        Assert.Equal(Restarts, story.Asked - asked);
        Assert.Equal(1, story.Settle());
    }

    [Fact]
    public void Who_says_goodbye_is_left_out_at_once()
    {
        MembershipStory story = Gathered(10, 10);

        story.Leave(1..4);

        Assert.InRange(story.Settle(), 1, 3);
        Assert.InRange(story.TookMicros, 1, 2 * HeartbeatMicros);
    }

    private static MembershipStory Gathered(int members, int agents)
    {
        MembershipStory story = new(1, agents);
        story.Start(..members);
        story.Settle();
        return story;
    }
}
