using Swarm.Core.Primitives;
using Swarm.Core.Topology;
using Swarm.Overlay.Builders;

namespace Swarm.Overlay.Learned;

/// <summary>
/// DGRO's learned construction (Wu and others, arXiv 2410.11142): builds rings link by link, choosing the link with the
/// highest Q-value, from as many start nodes as the work budget allows. docs/design/overlay.md describes the training.
/// </summary>
/// <param name="weights">The trained weights; null for the shipped ones.</param>
internal sealed class LearnedBuilder(PolicyWeights? weights = null) : IOverlayBuilder
{
    // Counted in node evaluations. It covers all start nodes up to about 100 nodes, and fewer beyond.
    private const long WorkBudget = 4_000_000;

    // Every command lists the builders for its help, and parsing took a twentieth of its time.
    private static readonly Lazy<PolicyWeights> s_shipped =
        new(() => PolicyWeights.Parse(LearnedWeights.Text, LearnedWeights.Digest));

    /// <inheritdoc/>
    public string Name => "dgro-dqn";

    /// <inheritdoc/>
    public string Description =>
        "DGRO's learned construction: a trained Q-function chooses each link, from many start nodes";

    /// <inheritdoc/>
    public BuiltOverlay Build(LatencyMatrix latencies, int rings, Rng rng)
    {
        if (latencies.Count == 1)
        {
            return BuiltOverlay.Of(RingMixBuilder.Draw(latencies, rings, 0, rng), latencies);
        }

        LatencyScale scale = new(latencies);
        long starts = Math.Clamp(WorkBudget / ((long)latencies.Count * latencies.Count * rings), 1, latencies.Count);
        return Rings.Random(latencies.Count, rng).Take((int)starts).Select(Walk)
            .MinBy(built => built.Graph.Diameter().Latency)!;

        BuiltOverlay Walk(int start)
        {
            RingWalk walk = new(latencies, rings, start);
            WalkPolicy policy = new(weights ?? s_shipped.Value, latencies, scale, walk);
            while (!walk.IsDone)
            {
                walk.Go(policy.Best());
            }

            return new BuiltOverlay(walk.Graph, walk.ToSet());
        }
    }
}
