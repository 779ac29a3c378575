using Swarm.Core.Authorisation;
using Swarm.Core.Local.Workers;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Simulation;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>How an agent places work on its workers.</summary>
public sealed class WorkerPlacementTests
{
    private static readonly ActivitySpec s_program = new() { Name = "a", Plugin = "shell", Arguments = ["true"] };

    [Theory]
    [InlineData(1UL, false)]
    [InlineData(2UL, false)]
    [InlineData(3UL, true)]
    public void Campaigns_end_while_workers_and_agents_fail(ulong seed, bool upgrades)
    {
        Simulator simulator = new(seed, new SimOptions
        {
            Workers = 3,
            HasSnapshots = true,
            IsUpgrading = upgrades,
            Protocol = upgrades ? ProtocolVersion.Workers - 1 : ProtocolVersion.Latest,
        });

        simulator.Run();

        Assert.NotEqual(0, simulator.RunsOnWorkers);
    }

    [Fact]
    public void The_free_cores_of_two_nodes_do_not_add_up()
    {
        TrialPlacement trial = new(new Resources(0), [Node(3), Node(3)], default);

        Assert.Equal([true, true, false], new[] { 2, 2, 2 }.Select(cores => trial.TryPlace(Demand(cores))));
    }

    [Fact]
    public void A_wide_activity_reserves_the_emptiest_node_and_leaves_the_others()
    {
        WorkerNode[] nodes = [Node(4), Node(4)];
        (nodes[0].Free, nodes[1].Free) = (new Resources(1000), new Resources(3000));
        TrialPlacement trial = new(new Resources(0), nodes, default);

        Assert.Equal([false, true, false], new[] { 4, 1, 1 }.Select(cores => trial.TryPlace(Demand(cores))));
        Assert.True(trial.HasReserved(nodes[1]));
    }

    [Theory]
    [InlineData(100, 1, 0, true)]
    [InlineData(100, 1, 1, false)]
    [InlineData(0, 500, 50, true)]
    [InlineData(0, 500, 51, false)]
    public void A_worker_takes_only_what_it_has_time_for(int limit, int expected, int age, bool takes)
    {
        ActivitySpec spec = s_program with { TimeLimit = limit > 0 ? TimeSpan.FromMicroseconds(limit) : null };

        Assert.Equal(takes, Node(1, 100).CouldRun(new(CampaignOwner.Local, spec, expected, false), new Instant(age)));
    }

    [Fact]
    public void A_full_disk_pauses_a_worker_only_when_a_second_activity_meets_it()
    {
        WorkerNode node = Node(1);
        ActivityOutcome full = new ActivityOutcome.Failed(ErrorCode.DiskFull, "", RunFigures.None);

        Assert.Equal([false, false, true], new[] { 0, 0, 1 }.Select(index =>
        {
            WorkerTable.PauseIfBroken(node, new(new(CampaignId.Parse("c"), index), new(1), full), default);
            return node.PausedUntil != default;
        }).ToArray());
    }

    [Theory]
    [InlineData(StatusCause.WallTimeEnded, false)]
    [InlineData(StatusCause.None, true)]
    public void A_lost_run_pauses_its_worker_unless_a_warning_signal_ended_it(StatusCause cause, bool pauses)
    {
        WorkerNode node = Node(1);
        ActivityOutcome lost = new ActivityOutcome.Released(ErrorCode.JobLost, "") { Facts = StatusFacts.Of(cause) };

        WorkerTable.PauseIfBroken(node, new(new(CampaignId.Parse("c"), 0), new(1), lost), default);

        Assert.Equal(pauses, node.PausedUntil != default);
    }

    private static WorkerNode Node(int cores, long micros = 0) =>
        new(new AgentInput.WorkerJoined("w", new WorkerShape("g", new Resources(1000 * cores)), micros), 0, default);

    private static WorkerDemand Demand(int cores) =>
        new(CampaignOwner.Local, s_program with { Resources = new Resources(1000 * cores) }, 1, SuitsAgent: false);
}
