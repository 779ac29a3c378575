using Swarm.Core.Queries;
using Swarm.Simulation.Checkers;
using Swarm.Simulation.Faults;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Scenarios;

/// <summary>Runs a scheduling scenario under all checkers, including the one for idle capacity.</summary>
public static class ScenarioRun
{
    private const long SampleMicros = 100_000;
    private const long LongestMicros = 600_000_000;

    /// <summary>The names of all scenarios.</summary>
    public static IEnumerable<string> Names => ScenarioList.All.Select(scenario => scenario.Name);

    /// <summary>Runs one.</summary>
    /// <exception cref="SimulationException">A checker or an expectation failed.</exception>
    /// <exception cref="ArgumentException">There is no such scenario.</exception>
    public static void Run(string name, ulong seed, Action<string>? trace = null)
    {
        Scenario scenario = ScenarioList.All.FirstOrDefault(one => one.Name == name)
            ?? throw new ArgumentException($"there is no scenario '{name}'; choose from {string.Join(", ", Names)}");
        Simulator simulator = new(seed, new SimOptions
        {
            Scale = new SimScale(scenario.Agents.Count, scenario.Agents.Count, 1, 1, 0),
            Scenario = scenario,
            IsUserSteady = true,
            Plan = FaultPlan.None,
            Trace = trace,
        });
        SimWorld world = simulator.World;
        IdleChecker idle = new(world);
        world.Begin();
        simulator.Rest(Scenario.StartMicros);
        CoreQueries queries = world.Agents[0].Process!.Core.Queries;
        while (world.User.Completed < world.Campaigns)
        {
            simulator.Rest(SampleMicros);
            if ((world.Clock.Now > LongestMicros ? "the campaigns do not complete" : idle.Check(queries)) is { } wrong)
            {
                throw world.Monitor.Violation($"{name}: {wrong}");
            }
        }

        simulator.Rest(SampleMicros);
        Dictionary<string, ScenarioTimes> runs = RunsOf(queries, world);
        if (scenario.Expects.FirstOrDefault(expected => !expected.Holds(runs)).What is { } unmet)
        {
            throw world.Monitor.Violation($"{name}: expected that {unmet}");
        }
    }

    private static Dictionary<string, ScenarioTimes> RunsOf(CoreQueries queries, SimWorld world)
    {
        long epoch = world.EventLog.Entries[0].BrokerMicros - SimEventLog.TimeOf(world.EventLog.Entries[0]);
        static double Seconds(long micros) => (micros - Scenario.StartMicros) / 1e6;
        return queries.Campaigns.Select(id => queries.Find(id)!).SelectMany(campaign =>
            campaign.Graph.Activities.Select((spec, i) => (spec.Name, Run: campaign.Activity(i))))
            .ToDictionary(
                one => one.Name,
                one => new ScenarioTimes(
                    one.Run.Agent!.Value.Text,
                    Seconds(one.Run.ReadyMicros - epoch),
                    Seconds(one.Run.BeganMicros - epoch)));
    }
}
