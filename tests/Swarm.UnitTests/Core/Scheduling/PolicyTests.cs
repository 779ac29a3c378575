using FsCheck;
using FsCheck.Fluent;
using Swarm.Core.Policies;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>Properties common to all policies, and the behaviour specific to each.</summary>
public sealed class PolicyTests
{
    private const int Works = 40;

    private static readonly SchedulingFixtures.AgentSpec s_idle = new(2, 1000, 0, 0, 0);

    public static TheoryData<PolicyKind> All => [.. Enum.GetValues<PolicyKind>()];

    public static TheoryData<PolicyKind> Deterministic =>
    [
        PolicyKind.Swarm, PolicyKind.GreedyCentral, PolicyKind.Fcfs, PolicyKind.Sjf, PolicyKind.Heft,
        PolicyKind.SwarmPlus, PolicyKind.Pbft,
    ];

    [Theory]
    [MemberData(nameof(All))]
    public void Each_choice_is_a_candidate_and_depends_only_on_the_seed(PolicyKind kind) =>
        Prop.ForAll(SchedulingFixtures.Fleets.ToArbitrary(), fleet =>
        {
            CampaignGraph graph = SchedulingFixtures.Bag(Works);
            ISchedulingPolicy one = SchedulingFixtures.Policy(kind, fleet, 7);
            ISchedulingPolicy other = SchedulingFixtures.Policy(kind, fleet, 7);
            for (int i = 0; i < Works; i++)
            {
                ReadyWork work = SchedulingFixtures.Work(graph, i);
                Candidate[] candidates = SchedulingFixtures.Candidates(fleet, work);
                int chosen = one.Choose(work, candidates);
                Assert.InRange(chosen, 0, candidates.Length - 1);
                Assert.Equal(chosen, other.Choose(work, candidates));
                Assert.Equal(one.Urgency(work), other.Urgency(work));
            }
        }).QuickCheckThrowOnFailure();

    [Theory]
    [MemberData(nameof(Deterministic))]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public void The_order_of_the_candidates_does_not_matter(PolicyKind kind) =>
        Prop.ForAll(SchedulingFixtures.Fleets.ToArbitrary(), Gen.Choose(1, 11).ToArbitrary(), (fleet, turn) =>
        {
            CampaignGraph graph = SchedulingFixtures.Bag(Works);
            ISchedulingPolicy policy = SchedulingFixtures.Policy(kind, fleet, 7);
            for (int i = 0; i < Works; i++)
            {
                ReadyWork work = SchedulingFixtures.Work(graph, i);
                Candidate[] candidates = SchedulingFixtures.Candidates(fleet, work);
                Candidate[] turned =
                    [.. candidates.Skip(turn % candidates.Length).Concat(candidates.Take(turn % candidates.Length))];
                Array.Reverse(turned);
                Assert.Equal(
                    candidates[policy.Choose(work, candidates)].Worker.Agent,
                    turned[policy.Choose(work, turned)].Worker.Agent);
            }
        }).QuickCheckThrowOnFailure();

    [Fact]
    public void Swarm_waits_for_a_faster_agent_only_when_that_finishes_sooner()
    {
        ReadyWork work = SchedulingFixtures.Work(SchedulingFixtures.Bag(1), 0);
        SwarmPolicy policy = new();
        SchedulingFixtures.AgentSpec slow = s_idle with { SpeedPermille = 250 };
        WorkerCapacity fast = SchedulingFixtures.Worker(1, new SchedulingFixtures.AgentSpec(1, 1000, 1, 0, 0));
        Candidate[] candidates =
            [SchedulingFixtures.Candidate(SchedulingFixtures.Worker(0, slow), slow, work),
                SchedulingFixtures.Candidate(fast, s_idle, work)];

        Assert.Equal(1, policy.Choose(work, candidates));
        fast.Take(new Resources(1000), 3_000_000);
        Assert.Equal(0, policy.Choose(work, candidates));
    }

    [Fact]
    public void Swarm_accounts_for_the_cost_of_shipping_outputs()
    {
        ReadyWork work = SchedulingFixtures.Work(SchedulingFixtures.Bag(1), 0);
        SchedulingFixtures.AgentSpec far = s_idle with { ShipMicros = 5_000_000 };
        Candidate[] candidates = SchedulingFixtures.Candidates([far, s_idle with { SpeedPermille = 500 }], work);

        Assert.Equal(1, new SwarmPolicy().Choose(work, candidates));
        Assert.Equal(0, new GreedyPolicy().Choose(work, candidates));
    }

    [Fact]
    public void Round_robin_takes_turns_and_first_come_ignores_speed_and_data()
    {
        SchedulingFixtures.AgentSpec[] fleet = [s_idle, s_idle with { MoveMicros = 9_000_000 }, s_idle];
        CampaignGraph graph = SchedulingFixtures.Bag(6);
        ISchedulingPolicy turns = SchedulingFixtures.Policy(PolicyKind.RoundRobin, fleet, 1);
        Assert.Equal(
            [0, 1, 2, 0, 1, 2],
            Enumerable.Range(0, 6).Select(i => Choose(turns, fleet, SchedulingFixtures.Work(graph, i))));
        SchedulingFixtures.AgentSpec[] uneven =
            [s_idle with { Busy = 2 }, s_idle with { SpeedPermille = 500, MoveMicros = 3_000_000 }];
        Assert.Equal(1, Choose(new FcfsPolicy(), uneven, SchedulingFixtures.Work(graph, 0)));
        Assert.Equal(1, Choose(new SjfPolicy(), uneven, SchedulingFixtures.Work(graph, 0)));
        Assert.True(
            new SjfPolicy().Urgency(SchedulingFixtures.Work(graph, 0)) > new SjfPolicy()
                .Urgency(SchedulingFixtures.Work(graph, 1)));
        Assert.True(
            new FcfsPolicy().Urgency(SchedulingFixtures.Work(graph, 0)) > new FcfsPolicy()
                .Urgency(SchedulingFixtures.Work(graph, 1)));
    }

    [Fact]
    public void Sparrow_picks_the_shorter_of_two_queues()
    {
        SchedulingFixtures.AgentSpec[] fleet = [s_idle with { Busy = 2 }, s_idle];
        for (ulong seed = 0; seed < 20; seed++)
        {
            Assert.Equal(
                1,
                Choose(SchedulingFixtures.Policy(PolicyKind.Sparrow, fleet, seed), fleet,
                    SchedulingFixtures.Work(SchedulingFixtures.Bag(1), 0)));
        }
    }

    // One of two cores for one second on an idle agent; cores, memory and accelerators weigh 0.6, 0.21 and 0.07.
    [Fact]
    public void The_swarm_plus_cost_matches_the_published_formula()
    {
        ReadyWork work = SchedulingFixtures.Work(SchedulingFixtures.Bag(1), 0);
        double share = 0.6 * 0.5 / (0.6 + 0.21 + 0.07) + 0.25;
        double time = 1 + 1 / 30.0 * (1 / 30.0);
        double expected = Math.Round(share * time * 100, 2);

        Assert.Equal(expected, SwarmPlusCost.Of(work, SchedulingFixtures.Candidates([s_idle], work)[0]), 9);
        SchedulingFixtures.AgentSpec half = s_idle with { Busy = 1 };
        Assert.Equal(
            expected * (1 + Math.Pow(0.5, 1.5)), SwarmPlusCost.Of(work, SchedulingFixtures.Candidates([half], work)[0]),
            9);
    }

    [Fact]
    public void Sampling_finds_a_cheap_agent_almost_always()
    {
        SchedulingFixtures.AgentSpec[] fleet = [s_idle with { Busy = 2 }, s_idle with { Busy = 2 }, s_idle];
        CampaignGraph graph = SchedulingFixtures.Bag(1);
        int cheap = Enumerable.Range(0, 100).Count(
            seed =>
                Choose(SchedulingFixtures.Policy(PolicyKind.Snow, fleet, (ulong)seed), fleet,
                    SchedulingFixtures.Work(graph, 0)) == 2);
        Assert.InRange(cheap, 95, 100);
    }

    private static int Choose(ISchedulingPolicy policy, SchedulingFixtures.AgentSpec[] fleet, ReadyWork work) =>
        policy.Choose(work, SchedulingFixtures.Candidates(fleet, work));
}
