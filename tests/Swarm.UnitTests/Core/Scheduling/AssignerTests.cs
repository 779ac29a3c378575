using FsCheck;
using FsCheck.Fluent;
using Swarm.Core.Policies;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>Tests of <see cref="Assigner"/>, <see cref="LaneSchedule"/> and <see cref="HeftPlan"/>.</summary>
public sealed class AssignerTests
{
    public static TheoryData<PolicyKind> All => [.. Enum.GetValues<PolicyKind>()];

    [Theory]
    [MemberData(nameof(All))]
    public void Only_early_binding_exceeds_free_capacity_and_an_idle_fleet_gets_work(PolicyKind kind) =>
        Prop.ForAll(SchedulingFixtures.Fleets.ToArbitrary(), fleet =>
        {
            const int Works = 30;
            CampaignGraph graph = SchedulingFixtures.Bag(Works);
            Assigner assigner = new(SchedulingFixtures.Policy(kind, fleet, 3));
            WorkerCapacity[] workers = [.. fleet.Select((drawn, i) => SchedulingFixtures.Worker(i, drawn))];
            Dictionary<AgentId, int> given = [];
            for (int i = 0; i < Works; i++)
            {
                ReadyWork work = SchedulingFixtures.Work(graph, i);
                Candidate[] candidates =
                    [.. workers.Select((worker, at) => SchedulingFixtures.Candidate(worker, fleet[at], work))];
                if (assigner.Assign(work, candidates) is { } worker)
                {
                    given[worker.Agent] = given.GetValueOrDefault(worker.Agent) + 1;
                }
            }

            Assert.True(!assigner.BindsEarly || given.Values.Sum() == Works);
            for (int i = 0; i < fleet.Length && !assigner.BindsEarly; i++)
            {
                Assert.InRange(given.GetValueOrDefault(workers[i].Agent), 0, fleet[i].Cores - fleet[i].Busy);
            }

            bool isIdle = fleet.All(drawn => drawn.Busy == 0);
            Assert.True(!isIdle || given.Count > 0, "an idle fleet begins something");
        }).QuickCheckThrowOnFailure();

    [Fact]
    public void Nothing_is_assigned_without_candidates() =>
        Assert.Null(new Assigner(new SwarmPolicy()).Assign(SchedulingFixtures.Work(SchedulingFixtures.Bag(1), 0), []));

    [Fact]
    public void Taking_a_lane_never_shortens_waits_and_copies_are_independent() =>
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

                LaneSchedule restored = new(cores * 1000, lanes.BusyMicros);
                Assert.Equal(lanes.BusyMicros, restored.BusyMicros);
                LaneSchedule copy = lanes.Copy();
                copy.Take(1000, 1_000_000);
                Assert.Equal(restored.BusyMicros, lanes.BusyMicros);
            }).QuickCheckThrowOnFailure();

    [Fact]
    public void A_multicore_run_waits_for_all_its_lanes()
    {
        LaneSchedule lanes = new(4000, [5_000_000]);
        Assert.Equal(0, lanes.WaitMicros(3000));
        Assert.Equal(5_000_000, lanes.WaitMicros(4000));
        lanes.Take(4000, 1_000_000);
        Assert.Equal(6_000_000, lanes.WaitMicros(1000));
    }

    [Fact]
    public void A_plan_respects_dependencies_and_total_capacity() =>
        Prop.ForAll(SchedulingFixtures.Fleets.ToArbitrary(), fleet =>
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
            HeftPlan plan = HeftPlan.Of(graph, SchedulingFixtures.Inputs(fleet));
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
