using System.Numerics;
using Swarm.Core.Messages;

namespace Swarm.Core.Policies;

/// <summary>
/// Orders work by weighted objectives, and places it as <see cref="SwarmPolicy"/> does. A short queue is planned by
/// <see cref="PlanSearch"/>. The urgency orders a queue that is too long for that, and is the search's first guess.
/// </summary>
internal sealed class WeightedPolicy(ObjectiveWeights weights) : ISchedulingPolicy
{
    // The step when fairness has half of all weight.
    private const double HalfWeightStep = 0.05;

    private readonly SwarmPolicy _placement = new();

    internal ObjectiveWeights Weights => weights;

    /// <inheritdoc/>
    public bool BindsEarly => false;

    /// <inheritdoc/>
    public double ShareStep => weights.Fairness == 0
        ? double.PositiveInfinity : HalfWeightStep * (weights.Total - weights.Fairness) / weights.Fairness;

    /// <summary>
    /// The weighted mean of four times: the remaining path, the run time scaled by the logarithm of the cores, the
    /// negative run time, and the wait. All activities age alike, so the negative ready time stands for the wait.
    /// Fairness counts as waiting here, because it acts between owners, through <see cref="ShareStep"/>.
    /// </summary>
    public long Urgency(ReadyWork work)
    {
        int width = 1 + BitOperations.Log2((uint)Math.Max(1, work.Spec.Resources.MilliCores / 1000));
        Int128 sum = ((Int128)weights.Makespan * work.Graph.Rank(work.Index))
            + ((Int128)weights.Utilisation * work.ExpectedMicros * width)
            - ((Int128)weights.Throughput * work.ExpectedMicros)
            - ((Int128)(weights.Waiting + weights.Fairness) * work.ReadyMicros);
        return long.CreateSaturating(sum / weights.Total);
    }

    /// <inheritdoc/>
    public int Choose(ReadyWork work, IReadOnlyList<Candidate> candidates) => _placement.Choose(work, candidates);
}
