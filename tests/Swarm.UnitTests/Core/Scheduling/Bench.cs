using FsCheck;
using FsCheck.Fluent;
using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Simulation;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>Generates agents and work for scheduling policy tests.</summary>
internal static class Bench
{
    private static readonly AgentId[] s_names =
        [.. Enumerable.Range(0, 12).Select(i => AgentId.Parse($"agent-{i:D2}"))];

    /// <summary>A generated agent.</summary>
    internal sealed record Drawn(int Cores, int SpeedPermille, int Busy, long MoveMicros, long ShipMicros);

    internal static Gen<Drawn[]> Fleets =>
        from count in Gen.Choose(1, s_names.Length)
        from agents in Agents.ArrayOf(count)
        select agents;

    private static Gen<Drawn> Agents =>
        from cores in Gen.Choose(1, 8)
        from speed in Gen.Elements(500, 1000, 2000)
        from busy in Gen.Choose(0, cores)
        from move in Gen.Choose(0, 3)
        from ship in Gen.Choose(0, 3)
        select new Drawn(cores, speed, busy, move * 1_000_000L, ship * 1_000_000L);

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

    internal static WorkerCapacity Seat(int index, Drawn drawn)
    {
        Resources offered = new(drawn.Cores * 1000, 1L << 34);
        long[] busy = [.. Enumerable.Range(1, drawn.Busy).Select(i => i * 1_000_000L)];
        return new WorkerCapacity(
            new MemberKey(s_names[index], new Incarnation(1)),
            offered,
            drawn.SpeedPermille,
            (drawn.Cores - drawn.Busy) * 1000L,
            new LaneSchedule(offered.MilliCores, busy));
    }

    internal static Candidate[] Candidates(IReadOnlyList<Drawn> fleet, ReadyWork work) =>
        [.. fleet.Select((drawn, i) => Candidate(Seat(i, drawn), drawn, work))];

    internal static Candidate Candidate(WorkerCapacity seat, Drawn drawn, ReadyWork work) =>
        new(seat, drawn.MoveMicros, work.ExpectedMicros * 1000 / drawn.SpeedPermille)
        {
            ShipMicros = drawn.ShipMicros,
        };

    internal static PlanningInputs Facts(IReadOnlyList<Drawn> fleet)
    {
        Member[] members =
        [
            .. fleet.Select((drawn, i) => new Member(
                new MemberKey(s_names[i], new Incarnation(1)),
                StandInSignatures.KeyOf(s_names[i]),
                "",
                new Capabilities(["noop"], [], [], new Resources(drawn.Cores * 1000, 1L << 34), drawn.SpeedPermille))),
        ];
        return new PlanningInputs(() => members, (_, _, _) => 1_000_000, (_, _) => 10_000_000);
    }

    internal static ISchedulingPolicy Policy(PolicyKind kind, IReadOnlyList<Drawn> fleet, ulong seed) =>
        SchedulingPolicies.Of(kind, new Rng(seed), Facts(fleet));
}
