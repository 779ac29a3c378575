using Swarm.Simulation.Membership;
using Xunit;

namespace Swarm.UnitTests.Core.Membership;

/// <summary>
/// The test scenarios of Rapid and memberlist (docs/design/membership.md): agents join and fail, and the remaining ones
/// agree on the view. They run at 17 sites in virtual time.
/// </summary>
public sealed class MembershipScenarioTests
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
        MembershipScenario scenario = new(1, agents);
        for (int next = 0; next < agents; next++)
        {
            scenario.Start(next..(next + 1));

            Assert.Equal(1, scenario.Settle());
            Assert.InRange(scenario.SpreadMicros, 0, 250_000);
        }
    }

    [Theory]
    [InlineData(1, 100, 8)]
    [InlineData(20, 50, 4)]
    [Trait("Tier", "Full")]
    public void Many_join_at_once(int first, int more, int views)
    {
        MembershipScenario scenario = new(1, first + more);
        scenario.Start(..first);
        scenario.Settle();

        scenario.Start(first..);

        Assert.InRange(scenario.Settle(), 1, views);
        Assert.InRange(scenario.TookMicros, 1, SoonMicros);
    }

    [Theory]
    [InlineData(5, 1)]
    [InlineData(50, 12)]
    [InlineData(50, 16)]
    public void Some_die_at_once(int agents, int dead)
    {
        MembershipScenario scenario = Gathered(agents, agents);

        scenario.Kill(1..(dead + 1));

        Assert.Equal(1, scenario.Settle());
        Assert.InRange(scenario.TookMicros, 1, SoonMicros);
    }

    [Fact]
    public void Some_die_while_others_join()
    {
        MembershipScenario scenario = Gathered(30, 40);

        scenario.Kill(5..10);
        scenario.Start(30..);

        // The removal may take a view of its own.
        Assert.InRange(scenario.Settle(), 1, FewViews + 1);
    }

    // Only half of the members would admit the joiner.
    [Theory]
    [InlineData(12)]
    [InlineData(30)]
    public void A_partly_reachable_joiner_does_not_block_the_removal_of_failed_members(int members)
    {
        MembershipScenario scenario = Gathered(members, members + 1);
        scenario.StartPartlyReachable(members, ..(members / 2));
        scenario.Rest(10 * HeartbeatMicros);

        scenario.Kill(1..2);

        Assert.Equal(1, scenario.Settle());
        Assert.InRange(scenario.TookMicros, 1, 2 * SoonMicros);
    }

    [Fact]
    public void Joining_does_not_need_the_founder()
    {
        MembershipScenario scenario = Gathered(5, 15);
        scenario.Kill(..1);
        scenario.Settle();

        scenario.Start(5..);

        scenario.Settle();
    }

    [Fact]
    public void Isolated_members_are_removed()
    {
        MembershipScenario scenario = Gathered(50, 50);

        scenario.Isolate(10..20);

        Assert.Equal(1, scenario.Settle());
    }

    [Theory]
    [InlineData(3, 1)]
    [InlineData(5, 1)]
    [InlineData(16, 3)]
    public void A_member_that_sends_but_cannot_receive_is_removed(int agents, int deaf)
    {
        MembershipScenario scenario = Gathered(agents, agents);

        scenario.BlockIncoming(1..(deaf + 1));

        Assert.Equal(1, scenario.Settle());
        Assert.InRange(scenario.TookMicros, 1, 2 * SoonMicros);
    }

    // The survivor stops sending heartbeats, but still claims the others as lost in the log.
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(10)]
    public void A_lone_survivor_goes_on_without_the_others(int agents)
    {
        MembershipScenario scenario = Gathered(agents, agents);

        scenario.Kill(1..);

        Assert.Equal(1, scenario.Settle());
        Assert.InRange(scenario.TookMicros, 1, 3 * SoonMicros);
    }

    // Killing one member shows that they have reconnected: the others detect it and agree on a view.
    [Theory]
    [InlineData(4, 1)]
    [InlineData(4, 3)]
    [InlineData(4, 4)]
    [InlineData(20, 20)]
    public void Temporarily_isolated_members_reconnect(int agents, int alone)
    {
        MembershipScenario scenario = Gathered(agents, agents);
        scenario.Isolate(..alone);
        scenario.Rest(100 * HeartbeatMicros);

        scenario.Reconnect(..alone);
        scenario.Rest(SoonMicros);
        scenario.Settle();

        scenario.Kill(1..2);
        Assert.Equal(1, scenario.Settle());
        Assert.InRange(scenario.TookMicros, 1, SoonMicros);
    }

    [Fact]
    [Trait("Tier", "Full")]
    public void The_end_of_a_total_partition_removes_no_member() => Assert.Equal(0, HealingCommand.CountViews(2));

    [Fact]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public void Members_recover_after_losing_a_hundred_heartbeats()
    {
        MembershipScenario scenario = Gathered(50, 50);
        scenario.BlockOutgoing(40..);
        Assert.Equal(1, scenario.Settle());
        scenario.Rest(100 * HeartbeatMicros);

        scenario.UnblockOutgoing(40..);

        scenario.Settle();
    }

    [Fact]
    public void Joining_survives_lost_append_acknowledgements()
    {
        MembershipScenario scenario = Gathered(10, 30);
        scenario.LoseAcknowledgements(500);

        scenario.Start(10..20);
        scenario.Rest(HeartbeatMicros);
        scenario.Kill(1..3);
        scenario.Start(20..);

        scenario.Settle();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(5)]
    public void Removed_members_rejoin(int dead)
    {
        MembershipScenario scenario = Gathered(20, 20);
        scenario.Kill(1..(dead + 1));
        scenario.Settle();

        scenario.Revive(1..(dead + 1));

        Assert.InRange(scenario.Settle(), 1, dead == 1 ? 1 : FewViews);
    }

    [Theory]
    [InlineData(10, 4)]
    [InlineData(20, 12)]
    public void After_a_power_cut_fewer_than_a_quorum_come_back(int agents, int back)
    {
        MembershipScenario scenario = Gathered(agents, agents);
        scenario.Kill(..);

        scenario.Revive(..back);

        scenario.Settle();
    }

    [Theory]
    [InlineData(2, 1)]
    [InlineData(5, 3)]
    public void All_leave_and_some_rejoin(int agents, int back)
    {
        MembershipScenario scenario = Gathered(agents, agents);
        scenario.Leave(..);
        scenario.Rest(HeartbeatMicros);
        scenario.End(..);

        scenario.Revive(..back);

        scenario.Settle();
    }

    [Fact]
    public void An_agent_that_restarts_repeatedly_within_one_view_is_admitted_once()
    {
        const int Restarts = 5;
        MembershipScenario scenario = Gathered(20, 20);
        int asked = scenario.JoinRequests;

        // This agent is next to the broker, so its entries are appended before the others can agree on a view.
        Range one = 17..18;
        for (int restart = 0; restart < Restarts; restart++)
        {
            scenario.Kill(one);
            scenario.Revive(one);
            scenario.Rest(HeartbeatMicros / 50);
        }

        Assert.Equal(Restarts, scenario.JoinRequests - asked);
        Assert.Equal(1, scenario.Settle());
    }

    [Fact]
    public void Leaving_members_are_removed_at_once()
    {
        MembershipScenario scenario = Gathered(10, 10);

        scenario.Leave(1..4);

        Assert.InRange(scenario.Settle(), 1, 3);
        Assert.InRange(scenario.TookMicros, 1, 2 * HeartbeatMicros);
    }

    private static MembershipScenario Gathered(int members, int agents)
    {
        MembershipScenario scenario = new(1, agents);
        scenario.Start(..members);
        scenario.Settle();
        return scenario;
    }
}
