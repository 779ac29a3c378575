using FsCheck;
using FsCheck.Fluent;
using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Simulation;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>Generates agents and work for scheduling policy tests.</summary>
internal static class SchedulingFixtures
{
    private static readonly AgentId[] s_names =
        [.. Enumerable.Range(0, 12).Select(i => AgentId.Parse($"agent-{i:D2}"))];

    /// <summary>A generated agent.</summary>
    internal sealed record AgentSpec(int Cores, int SpeedPermille, int Busy, long MoveMicros, long ShipMicros);

    internal static Gen<AgentSpec[]> Fleets =>
        from count in Gen.Choose(1, s_names.Length)
        from agents in Agents.ArrayOf(count)
        select agents;

    private static Gen<AgentSpec> Agents =>
        from cores in Gen.Choose(1, 8)
        from speed in Gen.Elements(500, 1000, 2000)
        from busy in Gen.Choose(0, cores)
        from move in Gen.Choose(0, 3)
        from ship in Gen.Choose(0, 3)
        select new AgentSpec(cores, speed, busy, move * 1_000_000L, ship * 1_000_000L);

    /// <summary>A campaign of independent activities with equal resources.</summary>
    internal static CampaignGraph Bag(int activities, int milliCores = 1000) => CampaignGraph.Create(
        CampaignId.Parse("bag"),
        "bag",
        [
            .. Enumerable.Range(0, activities).Select(i => new ActivitySpec
            {
                Name = $"a{i}",
                Plugin = "noop",
                ExpectedTime = TimeSpan.FromSeconds(1 + i % 7),
                Resources = new Resources(milliCores),
            }),
        ],
        []);

    internal static ReadyWork Work(CampaignGraph graph, int index) => new(graph, index, (ulong)index + 1);

    internal static WorkerCapacity Worker(int index, AgentSpec spec)
    {
        Resources offered = new(spec.Cores * 1000, 1L << 34);
        long[] busy = [.. Enumerable.Range(1, spec.Busy).Select(i => i * 1_000_000L)];
        return new WorkerCapacity(
            new MemberKey(s_names[index], new Incarnation(1)),
            offered,
            spec.SpeedPermille,
            (spec.Cores - spec.Busy) * 1000L,
            new LaneSchedule(offered.MilliCores, busy));
    }

    internal static Candidate[] Candidates(IReadOnlyList<AgentSpec> fleet, ReadyWork work) =>
        [.. fleet.Select((spec, i) => Candidate(Worker(i, spec), spec, work))];

    internal static Candidate Candidate(WorkerCapacity worker, AgentSpec spec, ReadyWork work) =>
        new(worker, spec.MoveMicros, work.ExpectedMicros * 1000 / spec.SpeedPermille)
        {
            ShipMicros = spec.ShipMicros,
        };

    internal static PlanningInputs Inputs(IReadOnlyList<AgentSpec> fleet)
    {
        Member[] members =
        [
            .. fleet.Select((spec, i) => new Member(
                new MemberKey(s_names[i], new Incarnation(1)),
                FakeSignatures.KeyOf(s_names[i]),
                "",
                new Capabilities(["noop"], [], [], new Resources(spec.Cores * 1000, 1L << 34), spec.SpeedPermille))),
        ];
        return new PlanningInputs(() => members, (_, _, _) => 1_000_000, (_, _) => 10_000_000);
    }

    internal static ISchedulingPolicy Policy(PolicyKind kind, IReadOnlyList<AgentSpec> fleet, ulong seed) =>
        SchedulingPolicies.Of(kind, new Rng(seed), Inputs(fleet));
}
