using Swarm.Core.Views;
using Swarm.Simulation.Faults;
using Swarm.Simulation.Scenarios;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Losses;

/// <summary>Runs a step without retries on agents of which some fail every run at once.</summary>
public static class BadNodeCommand
{
    private const int Agents = 3;
    private const int Jobs = 16;

    /// <summary>Runs the cases, and says what is wrong; null if nothing is.</summary>
    public static string? FindProblem() =>
        FindProblem(broken: 1, exitCode: 127, results: Jobs, maxTries: Jobs + 2)
        ?? FindProblem(broken: 1, exitCode: 1, results: Jobs - 3, maxTries: Jobs)
        ?? FindProblem(broken: Agents, exitCode: 127, results: 0, maxTries: Jobs + Agents);

    internal static int Run(Action<string> write)
    {
        string? problem = FindProblem();
        write(problem ?? "the step avoided the broken agent, but not the last one");
        return problem is null ? 0 : 1;
    }

    private static string? FindProblem(int broken, int exitCode, int results, int maxTries)
    {
        Simulator simulator = Create();
        ActivityOutcome.Failed failure = SimRuns.ExitWith(exitCode, RunFigures.None);
        for (int agent = 0; agent < broken; agent++)
        {
            new RunFaults.FastFailing(0, 3_600_000_000, agent, failure).Plan(simulator.World);
        }

        try
        {
            simulator.Run();
        }
        catch (SimulationException violation)
        {
            return violation.Message;
        }

        (long completed, long tries) = (simulator.World.Monitor.Results, simulator.World.Runs.Started);
        return completed == results && tries <= maxTries ? null
            : $"seed 1: {completed} results of {tries} tries, with exit code {exitCode} on {broken} agent(s)";
    }

    private static Simulator Create()
    {
        IEnumerable<ActivitySpec> jobs = Enumerable.Range(0, Jobs).Select(i => new ActivitySpec
        {
            Name = $"job-{i}",
            Plugin = "noop",
            ExpectedTime = TimeSpan.FromSeconds(8),
            TimeLimit = TimeSpan.FromSeconds(60),
        });
        CampaignGraph graph = CampaignGraph.Create(CampaignId.Parse("c"), "bad-nodes", [.. jobs], []);
        Capabilities offer = new(["noop"], [], [], Resources.OneCore, 1000);
        return new Simulator(1, new SimOptions
        {
            Scale = new SimScale(Agents, Agents, 0, 0, 0),
            Scenario = new Scenario("bad-nodes", [offer, offer, offer], [(0, new(graph, Digest.Of([1])))]),
            Plan = FaultPlan.None,
            IsUserSteady = true,
        });
    }
}
