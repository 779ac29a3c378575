using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.Policies;

/// <summary>Creates scheduling policies by kind.</summary>
internal static class SchedulingPolicies
{
    /// <summary>Whether a policy assigns work at once. Only HEFT, which does not, needs planning inputs.</summary>
    internal static bool BindsEarly(PolicyKind kind) =>
        kind != PolicyKind.Heft && Of(kind, new Rng(0), default!).BindsEarly;

    internal static ISchedulingPolicy Of(PolicyKind kind, Rng rng, PlanningInputs facts) => kind switch
    {
        PolicyKind.Swarm or PolicyKind.Llm => new SwarmPolicy(),
        PolicyKind.Weighted => new WeightedPolicy(ObjectiveWeights.Equal),
        PolicyKind.Bandit => new BanditPolicy(new OutcomeTable()),
        PolicyKind.GreedyCentral => new GreedyPolicy(),
        PolicyKind.RoundRobin => new RoundRobinPolicy(),
        PolicyKind.Random => new RandomPolicy(rng),
        PolicyKind.Sparrow => new SparrowPolicy(rng),
        PolicyKind.Fcfs => new FcfsPolicy(),
        PolicyKind.Sjf => new SjfPolicy(),
        PolicyKind.Heft => new HeftPolicy(facts),
        PolicyKind.SwarmPlus => new SwarmPlusPolicy(),
        PolicyKind.Pbft => new PbftPolicy(),
        PolicyKind.Snow => new SnowPolicy(rng),
        _ => throw Invariant.Unreachable(kind),
    };
}
