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

    private static readonly Bench.Drawn s_idle = new(2, 1000, 0, 0, 0);

    public static TheoryData<PolicyKind> All => [.. Enum.GetValues<PolicyKind>()];

    public static TheoryData<PolicyKind> WithoutChance =>
    [
        PolicyKind.Swarm, PolicyKind.GreedyCentral, PolicyKind.Fcfs, PolicyKind.Sjf, PolicyKind.Heft,
        PolicyKind.SwarmPlus, PolicyKind.Pbft,
    ];

    [Theory]
    [MemberData(nameof(All))]
    public void Each_choice_is_one_of_the_candidates_and_the_same_seed_chooses_the_same(PolicyKind kind) =>
        Prop.ForAll(Bench.Fleets.ToArbitrary(), fleet =>
        {
            CampaignGraph graph = Bench.Bag(Works);
            ISchedulingPolicy one = Bench.Policy(kind, fleet, 7);
            ISchedulingPolicy other = Bench.Policy(kind, fleet, 7);
            for (int i = 0; i < Works; i++)
            {
                ReadyWork work = Bench.Work(graph, i);
                Candidate[] candidates = Bench.Candidates(fleet, work);
                int chosen = one.Choose(work, candidates);
                Assert.InRange(chosen, 0, candidates.Length - 1);
                Assert.Equal(chosen, other.Choose(work, candidates));
                Assert.Equal(one.Urgency(work), other.Urgency(work));
            }
        }).QuickCheckThrowOnFailure();

    [Theory]
    [MemberData(nameof(WithoutChance))]
    public void The_order_of_the_candidates_does_not_matter(PolicyKind kind) =>
        Prop.ForAll(Bench.Fleets.ToArbitrary(), Gen.Choose(1, 11).ToArbitrary(), (fleet, turn) =>
        {
            CampaignGraph graph = Bench.Bag(Works);
            ISchedulingPolicy policy = Bench.Policy(kind, fleet, 7);
            for (int i = 0; i < Works; i++)
            {
                ReadyWork work = Bench.Work(graph, i);
                Candidate[] candidates = Bench.Candidates(fleet, work);
                Candidate[] turned =
                    [.. candidates.Skip(turn % candidates.Length).Concat(candidates.Take(turn % candidates.Length))];
                Array.Reverse(turned);
                Assert.Equal(
                    candidates[policy.Choose(work, candidates)].Worker.Agent,
                    turned[policy.Choose(work, turned)].Worker.Agent);
            }
        }).QuickCheckThrowOnFailure();

    [Fact]
    public void Ours_waits_for_a_faster_agent_only_while_that_is_expected_to_pay()
    {
        ReadyWork work = Bench.Work(Bench.Bag(1), 0);
        SwarmPolicy policy = new();
        Bench.Drawn slow = s_idle with { SpeedPermille = 250 };
        WorkerCapacity fast = Bench.Seat(1, new Bench.Drawn(1, 1000, 1, 0, 0));
        Candidate[] candidates =
            [Bench.Candidate(Bench.Seat(0, slow), slow, work), Bench.Candidate(fast, s_idle, work)];

        Assert.Equal(1, policy.Choose(work, candidates));
        fast.Take(new Resources(1000), 3_000_000);
        Assert.Equal(0, policy.Choose(work, candidates));
    }

    [Fact]
    public void Ours_leaves_nothing_where_its_readers_would_wait_long_for_it()
    {
        ReadyWork work = Bench.Work(Bench.Bag(1), 0);
        Bench.Drawn far = s_idle with { ShipMicros = 5_000_000 };
        Candidate[] candidates = Bench.Candidates([far, s_idle with { SpeedPermille = 500 }], work);

        Assert.Equal(1, new SwarmPolicy().Choose(work, candidates));
        Assert.Equal(0, new GreedyPolicy().Choose(work, candidates));
    }

    [Fact]
    public void Round_robin_takes_turns_and_first_come_ignores_speed_and_data()
    {
        Bench.Drawn[] fleet = [s_idle, s_idle with { MoveMicros = 9_000_000 }, s_idle];
        CampaignGraph graph = Bench.Bag(6);
        ISchedulingPolicy turns = Bench.Policy(PolicyKind.RoundRobin, fleet, 1);
        Assert.Equal(
            [0, 1, 2, 0, 1, 2],
            Enumerable.Range(0, 6).Select(i => Choose(turns, fleet, Bench.Work(graph, i))));
        Bench.Drawn[] uneven = [s_idle with { Busy = 2 }, s_idle with { SpeedPermille = 500, MoveMicros = 3_000_000 }];
        Assert.Equal(1, Choose(new FcfsPolicy(), uneven, Bench.Work(graph, 0)));
        Assert.Equal(1, Choose(new SjfPolicy(), uneven, Bench.Work(graph, 0)));
        Assert.True(new SjfPolicy().Urgency(Bench.Work(graph, 0)) > new SjfPolicy().Urgency(Bench.Work(graph, 1)));
        Assert.True(new FcfsPolicy().Urgency(Bench.Work(graph, 0)) > new FcfsPolicy().Urgency(Bench.Work(graph, 1)));
    }

    [Fact]
    public void Of_two_that_are_asked_the_shorter_queue_gets_it()
    {
        Bench.Drawn[] fleet = [s_idle with { Busy = 2 }, s_idle];
        for (ulong seed = 0; seed < 20; seed++)
        {
            Assert.Equal(
                1, Choose(Bench.Policy(PolicyKind.Sparrow, fleet, seed), fleet, Bench.Work(Bench.Bag(1), 0)));
        }
    }

    // One of two cores for one second on an idle agent; cores, memory and accelerators weigh 0.6, 0.21 and 0.07.
    [Fact]
    public void The_formula_of_swarm_plus_is_as_it_was_published()
    {
        ReadyWork work = Bench.Work(Bench.Bag(1), 0);
        double share = 0.6 * 0.5 / (0.6 + 0.21 + 0.07) + 0.25;
        double time = 1 + 1 / 30.0 * (1 / 30.0);
        double expected = Math.Round(share * time * 100, 2);

        Assert.Equal(expected, SwarmPlusCost.Of(work, Bench.Candidates([s_idle], work)[0]), 9);
        Bench.Drawn half = s_idle with { Busy = 1 };
        Assert.Equal(
            expected * (1 + Math.Pow(0.5, 1.5)), SwarmPlusCost.Of(work, Bench.Candidates([half], work)[0]), 9);
    }

    [Fact]
    public void Sampling_finds_a_cheap_agent_almost_always()
    {
        Bench.Drawn[] fleet = [s_idle with { Busy = 2 }, s_idle with { Busy = 2 }, s_idle];
        CampaignGraph graph = Bench.Bag(1);
        int cheap = Enumerable.Range(0, 100).Count(
            seed => Choose(Bench.Policy(PolicyKind.Snow, fleet, (ulong)seed), fleet, Bench.Work(graph, 0)) == 2);
        Assert.InRange(cheap, 95, 100);
    }

    private static int Choose(ISchedulingPolicy policy, Bench.Drawn[] fleet, ReadyWork work) =>
        policy.Choose(work, Bench.Candidates(fleet, work));
}
