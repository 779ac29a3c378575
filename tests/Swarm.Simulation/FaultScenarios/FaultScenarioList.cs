using Swarm.Core.Views;
using Swarm.Simulation.Faults;
using Swarm.Simulation.World;

namespace Swarm.Simulation.FaultScenarios;

/// <summary>The fault scenarios, in the order in which they are measured.</summary>
internal static class FaultScenarioList
{
    private const long KillMicros = 11_000_000;
    private const int Seats = 7;
    private const long Hour = 3_600_000_000;

    internal static IEnumerable<(FaultScenario FaultScenario, int Seeds)> All =>
    [
        .. ByzantineMembers(), .. Kills(), .. Losses(), .. Sizes(), .. Distances(), .. Depths(), .. Stalls(),
        .. FastFailing(),
        .. FalseBids(), .. Silence(), .. NarrowRaces(),
    ];

    /// <summary>Adds latency between the agents and to the log.</summary>
    internal static IReadOnlyList<Fault> FarApart(int agents, long micros) =>
    [
        new LinkFaults.Delay(0, FaultScenario.Forever, micros),
        new BrokerFaults.SlowAppends(0, FaultScenario.Forever, micros),
        .. Enumerable.Range(0, agents).Select(i => new BrokerFaults.ReadLag(0, FaultScenario.Forever, i, micros)),
    ];

    // The maximum tolerated number of Byzantine members in a committee of all agents, each with several permanent
    // misbehaviours.
    private static IEnumerable<(FaultScenario, int)> ByzantineMembers()
    {
        foreach (int agents in (int[])[4, 7, 10])
        {
            FaultScenario scenario =
                new($"byzantine_{agents}", agents, 60, (n, seed) => [.. ByzantineFaultsOf(n, seed)]);
            foreach (AgreementMode mode in Enum.GetValues<AgreementMode>())
            {
                yield return (scenario.By(mode, agents), 40);
            }
        }
    }

    private static IEnumerable<Fault> ByzantineFaultsOf(int agents, ulong seed)
    {
        for (int i = 0; i < (agents - 1) / 3; i++)
        {
            int byzantine = (int)((seed * 7 + (ulong)i) % (ulong)agents);
            long ever = FaultScenario.Forever;
            yield return new ByzantineFaults.LyingBids(0, ever, byzantine);
            yield return new ByzantineFaults.Replay(0, ever, byzantine);
            yield return new BrokerFaults.Forgery(3_000_000, ever, byzantine);
            yield return (seed % 3) switch
            {
                0 => new ByzantineFaults.WithheldVotes(0, ever, byzantine),
                1 => new ByzantineFaults.ForgedVotes(0, ever, byzantine),
                _ => new ByzantineFaults.LyingLocks(0, ever, byzantine, seed % 2 == 0),
            };
            yield return new ByzantineFaults.Equivocation(0, ever, byzantine, 1 + (int)(seed % 3), seed % 4 == 0);
        }
    }

    // Some of thirty agents, or one of three racks, fail permanently in the middle of the work.
    private static IEnumerable<(FaultScenario, int)> Kills()
    {
        foreach (int killed in (int[])[1, 8, 15])
        {
            yield return (new($"killed_{killed}_of_30", 30, 240, (n, seed) =>
            [
                .. Enumerable.Range(0, killed).Select(i => new AgentFaults.Death(
                    KillMicros, 0, (int)((seed + (ulong)(i * 7)) % (ulong)n))),
            ]), 100);
        }

        yield return (new("killed_site_of_3", 30, 240, (_, seed) =>
            [new AgentFaults.SiteDeath(KillMicros, 0, (int)(seed % 3))]), 100);
    }

    // The first proposer is silent, so each activity, submitted one at a time, waits for the next ballot.
    private static IEnumerable<(FaultScenario, int)> Silence()
    {
        foreach (int millis in (int[])[0, 25])
        {
            yield return (new($"silent_proposer_{millis}_ms", 7, 100, (_, _) =>
            [
                new LinkFaults.Delay(0, FaultScenario.Forever, millis * 1000L),
                new ByzantineFaults.SilentFirstProposer(9_000_000, FaultScenario.Forever),
            ])
            { Bag = Wide(7) with { EveryMicros = 500_000 } }, 20);
        }

        // The first proposer keeps proposing activities that are already completed.
        yield return (new("stale_proposals", 7, 100, (_, _) =>
            [new ByzantineFaults.StaleFirstProposer(9_000_000, FaultScenario.Forever)])
        {
            Bag = Wide(7) with { EveryMicros = 500_000 },
            Rules = new SwarmRules(AgreementMode.AllToAll, Seats),
        }, 20);

        // A silent proposer with work that only one agent can run, in the committee or not, so that no other agent is
        // waiting.
        yield return (new("silent_proposer_for_one", 10, 20, (_, _) =>
            [new ByzantineFaults.SilentFirstProposer(9_000_000, FaultScenario.Forever)])
        {
            Bag = Wide(10) with { EveryMicros = 2_000_000, Placement = new Placement("agent-3") },
            Rules = new SwarmRules(AgreementMode.AllToAll, Seats),
        }, 20);
    }

    // Situations that random schedules reach only rarely.
    private static IEnumerable<(FaultScenario, int)> NarrowRaces()
    {
        // An agent cannot append until about its deadline, so its report and the revocation are in flight together.
        yield return (new("late_report", 4, 8, (n, seed) =>
        [
            .. FarApart(n, 200_000),
            new BrokerFaults.Mute(9_000_000, 9_000_000 + ((long)(seed % 20) * 200_000), 1),
        ])
        { Bag = new SimBag(20_000, 10_000_000, 2) { LimitMillis = 60_000 } }, 20);

        // The collector deceives so few members that its true batch is prepared too, and forges their prepares.
        FaultScenario forged = new("forged_prepares", 4, 200, (_, seed) =>
            [new ByzantineFaults.Equivocation(9_000_000, FaultScenario.Forever, (int)(seed % 4), 1, false)]);
        yield return (forged.By(AgreementMode.Collector, Seats), 8);
    }

    private static IEnumerable<(FaultScenario, int)> Losses()
    {
        foreach (int permille in (int[])[0, 10, 50, 200])
        {
            yield return (new($"loss_{permille / 10}_percent", 10, 200, (_, _) =>
                [new LinkFaults.Loss(0, FaultScenario.Forever, permille)])
            { Bag = Wide(10) }, 20);
        }
    }

    private static IEnumerable<(FaultScenario, int)> Sizes()
    {
        foreach (int agents in (int[])[10, 30, 110, 250])
        {
            FaultScenario all = new($"agents_{agents}", agents, 20 * agents, (_, _) => []) { Bag = Wide(agents) };
            yield return (all.By(AgreementMode.AllToAll, Seats), 1);
            yield return (all.By(AgreementMode.Collector, Seats), 1);
            yield return (OneByOne(agents, Wide(agents)), 1);
        }

        FaultScenario most = new("agents_990", 990, 20 * 990, (_, _) => []) { Bag = new SimBag(500, 10_000_000, 64) };
        yield return (most.By(AgreementMode.Collector, Seats), 1);
        yield return (OneByOne(990, most.Bag), 1);

        // One activity per agent, up to a thousand agents: every agent reads the entries of all.
        foreach (int agents in (int[])[30, 110, 250, 990])
        {
            FaultScenario each = new($"agents_{agents}_one_each", agents, agents, (_, _) => [])
            {
                Bag = new SimBag(500, 10_000_000, 2),
            };
            yield return (each.By(AgreementMode.Collector, Seats), 1);
        }
    }

    private static FaultScenario OneByOne(int agents, SimBag bag)
    {
        FaultScenario one = new($"agents_{agents}_one_by_one", agents, 100, (_, _) => [])
        {
            Bag = bag with { EveryMicros = 100_000 },
        };
        return one.By(AgreementMode.Collector, Seats);
    }

    private static IEnumerable<(FaultScenario, int)> Distances()
    {
        foreach (int millis in (int[])[25, 50])
        {
            yield return (new($"delay_{millis}_ms_110_agents", 110, 2_200, (n, _) => FarApart(n, millis * 1000L))
            { Bag = Wide(110) }, 1);
        }
    }


    // Successive small batches of one bucket, with high latency to the peers and to the log.
    private static IEnumerable<(FaultScenario, int)> Depths()
    {
        foreach (int depth in (int[])[1, 4, 16])
        {
            yield return (new($"depth_{depth}_at_50_ms", 7, 400, (n, _) => FarApart(n, 50_000))
            {
                Bag = Wide(7) with { MaxBatch = 4 },
                Rules = SwarmRules.Default with { Depth = depth },
                AreAppendsOrdered = true,
            }, 5);
        }
    }

    // An hour of message loss, with one process pausing for 0.7 s every five seconds.
    private static IEnumerable<(FaultScenario, int)> Stalls()
    {
        yield return (new("stalls_for_an_hour", 10, 200, (n, seed) =>
        [
            new LinkFaults.Loss(0, Hour, 50),
            .. Enumerable.Range(2, 700).Select(i => new AgentFaults.Pause(
                i * 5_000_000L, 700_000, (int)((seed + (ulong)(i * 3)) % (ulong)n))),
        ])
        { LastsMicros = Hour }, 1);
    }

    private static IEnumerable<(FaultScenario, int)> FastFailing()
    {
        ActivityOutcome failed = SimRuns.ExitWith(1, RunFigures.None);
        foreach (bool isControl in (bool[])[true, false])
        {
            yield return (new(isControl ? "fast_failing_control" : "fast_failing", 8, 400, (_, seed) =>
            [
                .. Enumerable.Range(0, 2).Select(i => new RunFaults.FastFailing(
                    0, isControl ? 1 : FaultScenario.Forever, (int)((seed + (ulong)(i * 3)) % 8), failed)),
            ]), 20);
        }
    }

    // Two of eight agents bid zero cost and claim unlimited or no capacity, under overload and under light load.
    private static IEnumerable<(FaultScenario, int)> FalseBids()
    {
        (string Name, Func<int, Fault> Lie)[] variants =
        [
            ("zero_bids", agent => new ByzantineFaults.LyingBids(0, FaultScenario.Forever, agent)),
            ("hoarding_bids", agent => new ByzantineFaults.Hoarding(0, FaultScenario.Forever, agent)),
            ("complaining_bids", agent => new ByzantineFaults.Complaining(0, FaultScenario.Forever, agent)),
        ];
        foreach ((string name, Func<int, Fault> createFault) in variants)
        {
            FaultScenario many = new(name, 8, 400, (_, seed) =>
                [.. Enumerable.Range(0, 2).Select(i => createFault((int)((seed + (ulong)(i * 3)) % 8)))]);
            yield return (many, 20);
            yield return (many with
            {
                Name = $"{name}_few_at_a_time",
                Activities = 100,
                Bag = many.Bag with { EveryMicros = 100_000 },
            }, 20);
        }
    }

    // Enough capacity for all work at once, so that only scheduling takes time.
    private static SimBag Wide(int agents) => new(500, 10_000_000 + agents * 10_000L, 64);
}
