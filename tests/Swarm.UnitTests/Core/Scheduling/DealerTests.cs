using FsCheck;
using FsCheck.Fluent;
using Swarm.Core.Policies;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>Tests of <see cref="Assigner"/>, <see cref="LaneSchedule"/> and <see cref="HeftPlan"/>.</summary>
public sealed class DealerTests
{
    public static TheoryData<PolicyKind> All => [.. Enum.GetValues<PolicyKind>()];

    [Theory]
    [MemberData(nameof(All))]
    public void Nobody_gets_more_than_its_room_unless_the_policy_queues_and_something_always_starts(PolicyKind kind) =>
        Prop.ForAll(Bench.Fleets.ToArbitrary(), fleet =>
        {
            const int Works = 30;
            CampaignGraph graph = Bench.Bag(Works);
            Assigner dealer = new(Bench.Policy(kind, fleet, 3));
            WorkerCapacity[] seats = [.. fleet.Select((drawn, i) => Bench.Seat(i, drawn))];
            Dictionary<AgentId, int> given = [];
            for (int i = 0; i < Works; i++)
            {
                ReadyWork work = Bench.Work(graph, i);
                Candidate[] candidates =
                    [.. seats.Select((seat, at) => Bench.Candidate(seat, fleet[at], work))];
                if (dealer.Assign(work, candidates) is { } seat)
                {
                    given[seat.Agent] = given.GetValueOrDefault(seat.Agent) + 1;
                }
            }

            Assert.True(!dealer.BindsEarly || given.Values.Sum() == Works);
            for (int i = 0; i < fleet.Length && !dealer.BindsEarly; i++)
            {
                Assert.InRange(given.GetValueOrDefault(seats[i].Agent), 0, fleet[i].Cores - fleet[i].Busy);
            }

            bool isIdle = fleet.All(drawn => drawn.Busy == 0);
            Assert.True(!isIdle || given.Count > 0, "an idle fleet begins something");
        }).QuickCheckThrowOnFailure();

    [Fact]
    public void Nobody_is_dealt_to_when_nobody_can() =>
        Assert.Null(new Assigner(new SwarmPolicy()).Assign(Bench.Work(Bench.Bag(1), 0), []));

    [Fact]
    public void Lanes_fill_from_the_first_that_is_free() =>
        Prop.ForAll(
            Gen.Choose(1, 100).ToArbitrary(),
            Gen.Choose(1, 9).ArrayOf().ToArbitrary(),
            (cores, runs) =>
            {
                LaneSchedule lanes = new(cores * 1000);
                foreach (int seconds in runs)
                {
                    long before = lanes.WaitMicros(1000);
                    long all = lanes.WaitMicros(cores * 1000);
                    lanes.Take(1000, seconds * 1_000_000L);
                    Assert.True(lanes.WaitMicros(1000) >= before, "nothing is free sooner by taking");
                    Assert.True(lanes.WaitMicros(cores * 1000) >= all);
                    Assert.True(lanes.WaitMicros(1000) <= lanes.WaitMicros(cores * 1000));
                }

                LaneSchedule told = new(cores * 1000, lanes.BusyMicros);
                Assert.Equal(lanes.BusyMicros, told.BusyMicros);
                LaneSchedule copy = lanes.Copy();
                copy.Take(1000, 1_000_000);
                Assert.Equal(told.BusyMicros, lanes.BusyMicros);
            }).QuickCheckThrowOnFailure();

    [Fact]
    public void A_wide_run_takes_as_many_lanes_at_once()
    {
        LaneSchedule lanes = new(4000, [5_000_000]);
        Assert.Equal(0, lanes.WaitMicros(3000));
        Assert.Equal(5_000_000, lanes.WaitMicros(4000));
        lanes.Take(4000, 1_000_000);
        Assert.Equal(6_000_000, lanes.WaitMicros(1000));
    }

    [Fact]
    public void A_plan_begins_nothing_before_what_it_waits_for_and_keeps_to_the_cores() =>
        Prop.ForAll(Bench.Fleets.ToArbitrary(), fleet =>
        {
            ActivitySpec[] activities =
            [
                .. Enumerable.Range(0, 24).Select(i => new ActivitySpec
                {
                    Name = $"a{i}",
                    Plugin = "noop",
                    After = i < 4 ? [] : [$"a{i - 4}"],
                    ExpectedTime = TimeSpan.FromSeconds(1 + i % 5),
                    Resources = new Resources(1000),
                }),
            ];
            CampaignGraph graph = CampaignGraph.Create(CampaignId.Parse("plan"), "plan", activities, []);
            HeftPlan plan = HeftPlan.Of(graph, Bench.Facts(fleet));
            for (int i = 0; i < activities.Length; i++)
            {
                Assert.NotNull(plan.AgentOf(i));
                foreach (int parent in graph.Parents(i))
                {
                    Assert.True(plan.BeginMicros(parent) < plan.BeginMicros(i));
                }
            }

            long least = (long)activities.Sum(one => one.ExpectedTime!.Value.TotalMicroseconds)
                * 1000 / fleet.Sum(drawn => drawn.Cores * (long)drawn.SpeedPermille);
            Assert.True(plan.MakespanMicros >= least, "no plan is faster than all cores together");
        }).QuickCheckThrowOnFailure();
}
