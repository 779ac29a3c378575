using Swarm.Core.Views;
using Swarm.Simulation.Faults;
using Swarm.Simulation.Scenarios;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Losses;

/// <summary>Takes many activities through the outage of a server, and counts their tries and results.</summary>
public static class WaitCommand
{
    private const long Second = 1_000_000;
    private const long OutageMicros = 100 * Second;
    private const int Jobs = 30;

    /// <summary>Runs the case, and says what is wrong; null if nothing is.</summary>
    public static string? FindProblem()
    {
        Simulator simulator = Create();
        SimWorld world = simulator.World;
        AddOutage(simulator, 0, OutageMicros);
        long lastMicros = 0;
        world.Runs.Witness = (_, _, _) => lastMicros = world.Clock.Now;
        try
        {
            simulator.Run();
        }
        catch (SimulationException violation)
        {
            return violation.Message;
        }

        // Each tries about once and then runs, and the probes are fewer than the jobs. The one with a limit fails.
        return world.Monitor.Results == Jobs - 1 && world.Runs.Started <= 3.5 * Jobs
            && lastMicros < OutageMicros + (35 * Second) ? null
            : $"seed 1: {world.Monitor.Results} results of {world.Runs.Started} tries after {lastMicros / Second} s";
    }

    /// <summary>Makes every run find a server busy for a time.</summary>
    public static void AddOutage(Simulator simulator, long atMicros, long forMicros)
    {
        foreach (SimAgent agent in simulator.World.Agents)
        {
            new RunFaults.FastFailing(atMicros, forMicros, agent.Index, RunFaults.ServerBusy).Plan(simulator.World);
        }
    }

    internal static int Run(Action<string> write)
    {
        string? problem = FindProblem();
        write(problem ?? "the activities waited with few tries, and went on by themselves");
        return problem is null ? 0 : 1;
    }

    private static Simulator Create()
    {
        IEnumerable<ActivitySpec> jobs = Enumerable.Range(0, Jobs).Select(i => new ActivitySpec
        {
            Name = $"job-{i}",
            Plugin = "noop",
            ExpectedTime = TimeSpan.FromMilliseconds(200),
            TimeLimit = TimeSpan.FromSeconds(10),
            WaitLimit = i == 0 ? TimeSpan.FromSeconds(30) : null,
        });
        CampaignGraph graph = CampaignGraph.Create(CampaignId.Parse("c"), "waits", [.. jobs], []);
        Capabilities offer = new(["noop"], [], [], Resources.OneCore, 1000);
        return new Simulator(1, new SimOptions
        {
            Scale = new SimScale(4, 4, 0, 0, 0),
            Scenario = new Scenario("waits", [offer, offer, offer, offer], [(0, new(graph, Digest.Of([1])))]),
            Plan = FaultPlan.None,
            IsUserSteady = true,
        });
    }
}
