using Swarm.Core.Policies;
using Swarm.Simulation.Scheduling;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>Simulated fleets: every policy finishes the work, and Swarm's policy is competitive.</summary>
[Trait("Tier", "Full")]
public sealed class FleetTests
{
    private const int Tasks = 60;

    public static TheoryData<PolicyKind> All => [.. Enum.GetValues<PolicyKind>()];

    [Theory]
    [MemberData(nameof(All))]
    public async Task Agents_and_baselines_run_each_activity_once_under_every_policy(PolicyKind kind)
    {
        Fleet fleet = Fleet.Mixed(5, 3);
        StudyCase one = new("montage", Tasks, new WorkflowLoad(2, 1e6), fleet);
        FleetWork work = await one.WorkAsync(1);
        FleetResult agents = new SwarmFleet(fleet, work, kind, 1).Run();
        FleetResult again = new SwarmFleet(fleet, work, kind, 1).Run();
        FleetResult rival = one.ByBaseline(work, kind, 1);

        Assert.Equal(work.Graph.Activities.Count, agents.Attempts.Sum());
        Assert.Equal(work.Graph.Activities.Count, rival.Attempts.Sum());
        Assert.Equal(agents.MakespanSeconds, again.MakespanSeconds);
        Assert.True(agents.MakespanSeconds >= work.LowerBoundSeconds(fleet));
        Assert.True(rival.MakespanSeconds >= work.LowerBoundSeconds(fleet));
    }

    [Theory]
    [InlineData("bag", 10)]
    [InlineData("fork-join", 10)]
    [InlineData("layered", 10)]
    [InlineData("bag", 200)]
    [InlineData("fork-join", 200)]
    public async Task Swarm_is_close_to_the_best_central_policy_and_beats_swarm_plus(string shape, double taskSeconds)
    {
        Fleet fleet = Fleet.Mixed(10, 5);
        StudyCase one = new(shape, 150, new WorkflowLoad(taskSeconds, 1e6), fleet);
        FleetWork work = await one.WorkAsync(2);
        double ours = one.BySwarm(work, knowsLinks: false, 2).MakespanSeconds;
        double best = StudyCase.Central.Min(policy => one.ByBaseline(work, policy, 2).MakespanSeconds);

        Assert.InRange(ours / best, 0, 1.10);
        Assert.True(ours < one.ByBaseline(work, PolicyKind.SwarmPlus, 2).MakespanSeconds);
    }

    [Fact]
    public async Task Link_aware_scheduling_beats_data_unaware_scheduling()
    {
        StudyCase one = new("pipelines", Tasks, new WorkflowLoad(10, 1e8), Fleet.Skewed(8, 5));
        FleetWork work = await one.WorkAsync(1);
        double ours = one.BySwarm(work, knowsLinks: true, 1).MakespanSeconds;

        Assert.InRange(ours / one.ByBaseline(work, PolicyKind.Fcfs, 1).MakespanSeconds, 0, 0.5);
    }

    [Fact]
    public async Task Fast_failing_agents_attract_little_work()
    {
        Fleet fleet = Fleet.Equal(8, 2).WithFailing(4);
        StudyCase one = new("bag", 300, new WorkflowLoad(10, 1e5), fleet);
        FleetResult result = one.BySwarm(await one.WorkAsync(1), knowsLinks: false, 1);
        double share = result.Attempts.Where((_, i) => fleet.Agents[i].FailsFast).Sum() / (double)result.Attempts.Sum();

        Assert.InRange(share, 0, 0.25 * 1.3);
    }
}
