using Swarm.Core.Policies;
using Swarm.Sdk.Formats;

namespace Swarm.Simulation.Scheduling;

/// <summary>One workflow load on one fleet.</summary>
/// <param name="Shape">The shape of the workflow.</param>
/// <param name="Tasks">About how many tasks it has.</param>
/// <param name="Load">Their times and files.</param>
/// <param name="Fleet">Who runs it.</param>
/// <param name="ErrorPermille">How far what is said of the times is from the truth.</param>
public sealed record StudyCase(string Shape, int Tasks, WorkflowLoad Load, Fleet Fleet, int ErrorPermille = 0)
{
    /// <summary>The policies of those who would decide alone and at once, and see everything.</summary>
    public static IReadOnlyList<PolicyKind> Central { get; } =
    [
        PolicyKind.Heft, PolicyKind.GreedyCentral, PolicyKind.Sjf, PolicyKind.Fcfs, PolicyKind.Sparrow,
        PolicyKind.RoundRobin, PolicyKind.Random,
    ];

    /// <summary>A recorded workflow instead of a drawn one; every seed has the same then.</summary>
    public WfInstance? Recorded { get; init; }

    /// <summary>The workflow of a seed.</summary>
    public Task<FleetWork> WorkAsync(ulong seed)
    {
        WfInstance instance = Recorded ?? Workflows.Draw(Shape, Tasks, Load, seed);
        return FleetWork.OfAsync(instance, ErrorPermille, seed + 1_000_000);
    }

    /// <summary>Runs it by the shipped agents.</summary>
    /// <param name="work">The work.</param>
    /// <param name="knowsLinks">Whether they have measured their links before.</param>
    /// <param name="seed">Where the agents' chances come from.</param>
    public FleetResult BySwarm(FleetWork work, bool knowsLinks, ulong seed) =>
        new SwarmFleet(Fleet, work, PolicyKind.Swarm, seed) { KnowsLinks = knowsLinks }.Run();

    /// <summary>Runs it by one who sees everything, or by the loops of the policy's own system.</summary>
    public FleetResult ByRival(FleetWork work, PolicyKind policy, ulong seed) =>
        new RivalFleet(Fleet, work, policy, TimingOf(policy), seed).Run();

    private FleetTiming TimingOf(PolicyKind policy) => policy switch
    {
        PolicyKind.SwarmPlus or PolicyKind.Pbft => FleetTiming.SwarmPlus(Fleet),
        PolicyKind.Snow => FleetTiming.Snow,
        _ => FleetTiming.Omniscient,
    };
}
