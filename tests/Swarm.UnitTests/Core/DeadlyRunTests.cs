using Swarm.Core.Messages;
using Swarm.Simulation;
using Swarm.Simulation.Disasters;
using Swarm.Simulation.Faults;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>Simulated swarms with a poison activity, which kills the agent that runs it.</summary>
public sealed class DeadlyRunTests
{
    private const int Activities = 60;
    private const int Beside = 2;
    private const long AtMicros = 10_000_000;

    /// <summary>Covers agents that restart or stay down, with and without concurrent faults.</summary>
    [Theory]
    [InlineData(5, 0, false)]
    [InlineData(7, 0, true)]
    [InlineData(5, 2_000_000, false)]
    [InlineData(4, 6_000_000, true)]
    public void It_is_given_up_after_three_agents_and_all_else_is_done(int agents, long backMicros, bool isRough)
    {
        for (ulong seed = 1; seed <= 10; seed++)
        {
            Simulator run = new(seed, OptionsFor(agents, [7], backMicros, isRough));
            run.Run();

            Assert.Equal(Activities - 1, run.World.Watch.Completed);
            Assert.Equal(3, Struck(run));
        }
    }

    [Fact]
    public void Two_of_them_take_nothing_else_with_them()
    {
        for (ulong seed = 1; seed <= 10; seed++)
        {
            Simulator run = new(seed, OptionsFor(10, [7, 30], 2_000_000, isRough: false));
            run.Run();

            Assert.Equal(Activities - 2, run.World.Watch.Completed);
        }
    }

    // Activities that ran alongside it both times are equally suspect and wait too. The rest completes.
    [Fact]
    public void The_last_agent_is_spared()
    {
        for (ulong seed = 1; seed <= 10; seed++)
        {
            Simulator run = new(seed, OptionsFor(3, [7], 0, isRough: false));
            SimulationException waits = Assert.Throws<SimulationException>(run.Run);

            Assert.Contains("had not ended", waits.Message, StringComparison.Ordinal);
            Assert.InRange(run.World.Watch.Completed, Activities - 1 - Beside, Activities - 1);
            Assert.Equal(2, Struck(run));
        }
    }

    /// <summary>
    /// A process that survives its removal from the view can clear the activities it held; a new process cannot.
    /// </summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Who_was_left_out_and_lives_says_so(bool lives)
    {
        Simulator run = new(1, OptionsFor(5, [], 0, isRough: false) with
        {
            Plan = new FaultPlan(
                [lives ? new AgentFaults.Pause(AtMicros, 8_000_000, 2) : new AgentFaults.Crash(AtMicros, 8_000_000, 2)],
                2 * AtMicros),
        });
        run.Run();

        LogEntry.Joining[] twice =
        [
            .. run.World.Pool.Entries.Where(entry => entry.Author.Text == "agent-2")
                .Select(entry => entry.Event).OfType<LogEntry.Joining>(),
        ];
        Assert.Equal(2, twice.DistinctBy(joining => joining.Nonce).Count());
        Assert.Equal(lives, twice[^1].Previous.Sequence > 0);
    }

    private static int Struck(Simulator run) => run.World.Agents.Count(agent => agent.Started > 1 || !agent.IsUp);

    private static SimOptions OptionsFor(int agents, int[] deadly, long backMicros, bool isRough) => new()
    {
        Scale = new SimScale(agents, agents, Activities, Activities, 0),
        Bag = new SimBag(500, AtMicros, 2),
        IsUserSteady = true,
        Plan = new FaultPlan(
            [
                .. deadly.Select(index => new RunFaults.DeadlyRuns(0, Disaster.ForEver, index, backMicros)),
                .. isRough ? Rough(agents) : [],
            ],
            AtMicros),
    };

    private static IEnumerable<Fault> Rough(int agents) =>
    [
        new LinkFaults.Loss(AtMicros, 60_000_000, 50),
        new PoolFaults.UnknownAppends(AtMicros, 60_000_000, 200),
        new RunFaults.FailingRuns(AtMicros, 10_000_000, 100),
        new AgentFaults.Pause(AtMicros + 2_000_000, 700_000, agents - 1),
    ];
}
