using Swarm.Core.Messages;
using Swarm.Simulation;
using Swarm.Simulation.Faults;
using Swarm.Simulation.FaultScenarios;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>Simulated swarms with a poison activity, which kills the agent that runs it.</summary>
[Trait("Tier", "Full")]
public sealed class PoisonActivitySimulationTests
{
    private const int Activities = 60;
    private const int Colocated = 2;
    private const long AtMicros = 10_000_000;

    /// <summary>Covers agents that restart or stay down, with and without concurrent faults.</summary>
    [Theory]
    [InlineData(5, 0, false)]
    [InlineData(7, 0, true)]
    [InlineData(5, 2_000_000, false)]
    [InlineData(4, 6_000_000, true)]
    public void A_poison_activity_fails_after_three_agents_and_the_rest_completes(
        int agents, long restartMicros, bool hasOtherFaults)
    {
        for (ulong seed = 1; seed <= 3; seed++)
        {
            Simulator run = new(seed, OptionsFor(agents, [7], restartMicros, hasOtherFaults));
            run.Run();

            Assert.Equal(Activities - 1, run.World.Monitor.Completed);
            Assert.Equal(3, CrashedAgents(run));
        }
    }

    [Fact]
    public void Two_poison_activities_fail_no_other_activity()
    {
        for (ulong seed = 1; seed <= 3; seed++)
        {
            Simulator run = new(seed, OptionsFor(10, [7, 30], 2_000_000, hasOtherFaults: false));
            run.Run();

            Assert.Equal(Activities - 2, run.World.Monitor.Completed);
        }
    }

    // Activities that ran alongside it both times are equally suspect and wait too. The rest completes.
    [Fact]
    public void The_last_agent_is_spared()
    {
        for (ulong seed = 1; seed <= 3; seed++)
        {
            Simulator run = new(seed, OptionsFor(3, [7], 0, hasOtherFaults: false));
            SimulationException waits = Assert.Throws<SimulationException>(run.Run);

            Assert.Contains("had not ended", waits.Message, StringComparison.Ordinal);
            Assert.InRange(run.World.Monitor.Completed, Activities - 1 - Colocated, Activities - 1);
            Assert.Equal(2, CrashedAgents(run));
        }
    }

    /// <summary>
    /// A process that survives its removal from the view can clear the activities it held; a new process cannot.
    /// </summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_removed_process_that_survived_rejoins_with_its_previous_incarnation(bool lives)
    {
        Simulator run = new(1, OptionsFor(5, [], 0, hasOtherFaults: false) with
        {
            Plan = new FaultPlan(
                [lives ? new AgentFaults.Pause(AtMicros, 8_000_000, 2) : new AgentFaults.Crash(AtMicros, 8_000_000, 2)],
                2 * AtMicros),
        });
        run.Run();

        LogEntry.Joining[] twice =
        [
            .. run.World.EventLog.Entries.Where(entry => entry.Author.Text == "agent-2")
                .Select(entry => entry.Event).OfType<LogEntry.Joining>(),
        ];
        Assert.Equal(2, twice.DistinctBy(joining => joining.Nonce).Count());
        Assert.Equal(lives, twice[^1].Previous.Sequence > 0);
    }

    private static int CrashedAgents(Simulator run) =>
        run.World.Agents.Count(agent => agent.Started > 1 || !agent.IsUp);

    private static SimOptions OptionsFor(int agents, int[] poison, long restartMicros, bool hasOtherFaults) => new()
    {
        Scale = new SimScale(agents, agents, Activities, Activities, 0),
        Bag = new SimBag(500, AtMicros, 2),
        IsUserSteady = true,
        Plan = new FaultPlan(
            [
                .. poison.Select(index => new RunFaults.DeadlyRuns(0, FaultScenario.Forever, index, restartMicros)),
                .. hasOtherFaults ? OtherFaults(agents) : [],
            ],
            AtMicros),
    };

    private static IEnumerable<Fault> OtherFaults(int agents) =>
    [
        new LinkFaults.Loss(AtMicros, 60_000_000, 50),
        new BrokerFaults.UnknownAppends(AtMicros, 60_000_000, 200),
        new RunFaults.FailingRuns(AtMicros, 10_000_000, 100),
        new AgentFaults.Pause(AtMicros + 2_000_000, 700_000, agents - 1),
    ];
}
