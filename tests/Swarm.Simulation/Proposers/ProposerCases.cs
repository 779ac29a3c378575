using Swarm.Core.Messages;
using Swarm.Core.Views;
using Swarm.Simulation.Faults;
using Swarm.Simulation.FaultScenarios;
using Swarm.Simulation.Scenarios;

namespace Swarm.Simulation.Proposers;

/// <summary>
/// The workloads for proposer rotation. In all of them, the invariant monitor fails a run that reports an honest agent.
/// </summary>
internal static class ProposerCases
{
    private const long FaultMicros = 5_000_000;
    private const long StartMicros = 10_000_000;

    private static readonly SimBag s_queue = new(500, StartMicros, 2);

    // Half of the cores are busy on average, and each activity is decided alone.
    private static readonly SimBag s_stream = new(200, StartMicros, 2, EveryMicros: 50_000);

    internal static IReadOnlyList<ProposerCase> All { get; } = [.. Byzantine(), .. Favoured(), .. FaultFree()];

    private static IEnumerable<ProposerCase> Byzantine()
    {
        yield return Greedy("greedy_queue", s_queue, 0);

        // One activity in each slot of its own terms is within its allowance, so it need not be reported.
        yield return Greedy("greedy_stream", s_stream, 0) with { Check = AtMostTwice };
        yield return Greedy("greedy_slow_stream", s_stream, 100_000);

        // Brief activities are assigned in large batches, so only with many does every agent get a term and a report.
        yield return Greedy("greedy_short_runs", s_queue with { Millis = 5 }, 0) with { Check = AtMostTwice };
        yield return Greedy("greedy_many_short_runs", s_queue with { Millis = 5 }, 0, activities: 4000);

        // It behaves correctly for two rounds of terms, and so has earned credit that it did not use.
        yield return Greedy("greedy_late", s_queue, 0) with
        {
            FaultScenario = new("greedy_late", 4, 800, (_, seed) =>
                [new ByzantineFaults.Greed(32_000_000, FaultScenario.Forever, (int)(seed % 4), 0)])
            {
                Bag = s_queue,
            },
        };
        Fault unnamed = new ByzantineFaults.UnnamedFirstProposer(FaultMicros, FaultScenario.Forever);
        yield return new(
            new FaultScenario("greedy_unnamed", 4, 200, (_, _) => [unnamed]) { Bag = s_queue }, AtMostTwice);

        // The victim is the second of many campaigns, which keep the proposer's batches effective for 20 s.
        Fault starving = new ByzantineFaults.StarvingFirstProposer(
            FaultMicros, FaultScenario.Forever, CampaignId.Parse("bag1"));
        yield return new(
            new FaultScenario("starving", 4, 400, (_, _) => [starving]) { Bag = s_stream },
            run => run.WaitMicros.Max() > 3_000_000 ? $"an activity waited {run.WaitMicros.Max() / 1000} ms" : null);
    }

    // The seed selects the agent, so that it is the first, a later or the last proposer, and wins or loses ties.
    private static ProposerCase Greedy(string name, SimBag bag, long delayMicros, int activities = 400) => new(
        new FaultScenario(name, 4, activities, (_, seed) =>
            [new ByzantineFaults.Greed(FaultMicros, FaultScenario.Forever, (int)(seed % 4), delayMicros)])
        {
            Bag = bag,
        },
        run => AtMostTwice(run) ?? (run.IsReported ? null : "the greedy proposer was not reported"));

    private static string? AtMostTwice(ProposerFigures run) =>
        run.Share > 0.5 ? $"the Byzantine proposer ran {run.Share:P0} of the work" : null;

    // All work belongs at agent-0, also during its own terms.
    private static IEnumerable<ProposerCase> Favoured()
    {
        ActivitySpec task = new()
        {
            Name = "t",
            Plugin = "noop",
            ExpectedTime = TimeSpan.FromMilliseconds(100),
            TimeLimit = TimeSpan.FromSeconds(5),
        };
        ActivitySpec reader = task with { Inputs = [new ActivityInput(DataRef.Parse("agent-0://file"), "file")] };
        yield return Favoured("placement", task with { Placement = Placement.Parse("agent-0") }, 2, 1);
        yield return Favoured("locality", reader, 2, 1);
        ProposerCase large = Favoured("capacity", task, 64, 0.9);
        yield return large;

        // Open slots, repeated ballots and late readers make the proposer's own count differ most from the log's.
        yield return large with
        {
            FaultScenario = new("favoured_on_a_bad_network", 4, 1, (n, seed) =>
            [
                .. FaultScenarioList.FarApart(n, 30_000),
                new LinkFaults.Loss(0, FaultScenario.Forever, 100),
                new AgentFaults.Crash(15_000_000, 2_000_000, 1 + (int)(seed % 3)),
            ]),
            Check = _ => null,
        };
    }

    private static ProposerCase Favoured(string name, ActivitySpec task, int cores, double share)
    {
        // Each campaign is a burst of another size, so that some exhaust the allowance.
        IEnumerable<(double, LogEntry.CampaignSubmitted)> campaigns = Enumerable.Range(0, 40).Select(i =>
        {
            ActivitySpec[] tasks = [.. Enumerable.Range(0, 1 + (i * i % 5 * cores)).Select(
                k => task with { Name = $"t{k}" })];
            CampaignGraph graph = CampaignGraph.Create(CampaignId.Parse($"c{i}"), name, tasks, []);
            return (i * 0.5, new LogEntry.CampaignSubmitted(graph, Digest.Of([(byte)i])));
        });
        Capabilities small = new(["noop"], [], [], new Resources(1000), 1000);
        Capabilities[] agents = [small with { Resources = new Resources(cores * 1000) }, small, small, small];
        return new(
            new FaultScenario($"favoured_by_{name}", 4, 1, (_, _) => []),
            run => run.Share < share ? $"the favoured agent ran only {run.Share:P0} of the work" : NoTimeout(run))
        {
            Scenario = new Scenario(name, agents, [.. campaigns])
            {
                Files = files => files.Sizes = new Dictionary<string, long> { ["file"] = 20_000L << 20 },
            },
        };
    }

    // In the latency cases each activity has a free core, so its wait is the decision latency.
    private static IEnumerable<ProposerCase> FaultFree()
    {
        SimBag one = new(50, StartMicros, 64, EveryMicros: 100_000);
        yield return new(new FaultScenario("latency_4_one_by_one", 4, 256, (_, _) => []) { Bag = one }, NoTimeout);
        yield return new(new FaultScenario("latency_4_stream", 4, 400, (_, _) => []) { Bag = s_stream }, NoTimeout);
        yield return new(new FaultScenario("latency_7_one_by_one", 7, 256, (_, _) => []) { Bag = one }, NoTimeout);
        yield return new(new FaultScenario("latency_40_one_by_one", 40, 256, (_, _) => []) { Bag = one }, NoTimeout);
        yield return new(
            new FaultScenario("latency_7_pipelined_25_ms", 7, 400, (n, _) => FaultScenarioList.FarApart(n, 25_000))
            {
                Bag = one with { EveryMicros = 30_000 },
            },
            _ => null);
        yield return new(
            new FaultScenario("short_runs_4", 4, 5_000, (_, _) => []) { Bag = s_queue with { Millis = 1 } }, NoTimeout);
    }

    private static string? NoTimeout(ProposerFigures run) =>
        run.Timeouts > 0 ? $"{run.Timeouts} ballots timed out without a fault" : null;
}
