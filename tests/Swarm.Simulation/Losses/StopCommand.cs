using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using Swarm.Simulation.Faults;
using Swarm.Simulation.Scenarios;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Losses;

/// <summary>Runs a sweep whose steps all fail, beside a long step, under a limit on failures.</summary>
public static class StopCommand
{
    private const int Steps = 8;
    private const int Long = Steps;
    private const int Report = Steps + 1;

    /// <summary>Runs the cases, and says what is wrong; null if nothing is.</summary>
    public static string? FindProblem() =>
        FindProblem(limit: 3, ProtocolVersion.Latest, stops: true)
        ?? FindProblem(limit: Steps, ProtocolVersion.Latest, stops: true)
        ?? FindProblem(limit: Steps + 1, ProtocolVersion.Latest, stops: false)
        ?? FindProblem(limit: 3, ProtocolVersion.FailureLimits - 1, stops: false);

    internal static int Run(Action<string> write)
    {
        string? problem = FindProblem();
        write(problem ?? "the campaign stops at its limit, and its hook reports that");
        return problem is null ? 0 : 1;
    }

    private static string? FindProblem(int limit, int protocol, bool stops)
    {
        Capabilities offer = new(["noop"], [], [], Resources.OneCore, 1000);
        CampaignGraph graph = GraphOf(limit);
        Simulator simulator = new(1, new SimOptions
        {
            Scale = new SimScale(4, 4, 1, 1, 0),
            Scenario = new Scenario("stops", [offer, offer, offer, offer], []),
            IsUserSteady = true,
            Plan = FaultPlan.None,
            Protocol = protocol,
        });
        SimWorld world = simulator.World;
        try
        {
            world.Begin();
            simulator.Rest(Scenario.StartMicros);
            new RunFaults.FastFailing(0, 3_600_000_000, 0, SimRuns.ExitWith(1, RunFigures.None)).Begin(world);
            world.EventLog.Append(world.Agents[1], new LogEntry.CampaignSubmitted(graph, Digest.Of([1])), _ => { });
            simulator.Rest(250_000_000);
        }
        catch (SimulationException violation)
        {
            return violation.Message;
        }

        // The attempt that had started when the limit was reached may fail too.
        CampaignQueries campaign = world.Agents[1].Process!.Core.Queries.Find(graph.Id)!;
        int failed = Enumerable.Range(0, Steps).Count(step => campaign.Activity(step).State == ActivityState.Failed);
        bool isRight = campaign.State == ActivityState.Failed
            && (stops ? failed >= limit && failed <= limit + 1 : failed == Steps)
            && campaign.Activity(Long).State == (stops ? ActivityState.Canceled : ActivityState.Completed)
            && campaign.Activity(Report).State == ActivityState.Completed;
        return isRight ? null
            : $"seed 1: {campaign.State} after {failed} failures with a limit of {limit} in protocol {protocol}; the "
                + $"long step is {campaign.Activity(Long).State}, and the hook {campaign.Activity(Report).State}";
    }

    // Neither the retried attempts nor the hook of the start, which fails too, count.
    private static CampaignGraph GraphOf(int limit)
    {
        ActivitySpec failing = new()
        {
            Name = "greet",
            Plugin = "noop",
            Placement = Placement.Parse("agent-0"),
            ExpectedTime = TimeSpan.FromSeconds(2),
            TimeLimit = TimeSpan.FromMinutes(5),
        };
        ActivitySpec working = failing with { Placement = Placement.Parse("agent-3") };
        ActivitySpec[] steps =
        [
            .. Enumerable.Range(0, Steps).Select(i => failing with { Name = $"step-{i}", Retries = 1 }),
            working with { Name = "long", ExpectedTime = TimeSpan.FromSeconds(200) },
            working with { Name = "report", Hook = new ActivityHook(HookEvent.Failure, null) },
            failing with { Hook = new ActivityHook(HookEvent.Start, null), Priority = 1 },
        ];
        return CampaignGraph.Create(
            CampaignId.Parse("c"), "c", steps, [], new CampaignSettings { StopAfterFailures = limit });
    }
}
