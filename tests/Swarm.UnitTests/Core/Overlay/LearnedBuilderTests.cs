using Swarm.Core.Primitives;
using Swarm.Core.Topology;
using Swarm.Model;
using Swarm.Overlay.Builders;
using Swarm.Overlay.Learned;
using Xunit;

namespace Swarm.UnitTests.Core.Overlay;

public sealed class LearnedBuilderTests
{
    private static readonly PolicyWeights s_learned = PolicyWeights.Parse(LearnedWeights.Text, LearnedWeights.Digest);

    [Fact]
    public void Fixed_weights_give_the_same_rings_on_every_machine()
    {
        Rng rng = new(5);
        float[] drawn = new float[PolicyLayer.AllRows * PolicyWeights.Width];
        for (int at = 0; at < drawn.Length; at++)
        {
            drawn[at] = (rng.Below(513) - 256) / 1024f;
        }

        BuiltOverlay built = new LearnedBuilder(PolicyWeights.Of(drawn)).Build(Matrices.Sites(40, 2), 3, new Rng(9));

        Assert.StartsWith("b73c21d094c41cd5", built.Rings!.Fingerprint().ToString(), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Full")]
    public void Trained_weights_beat_zero_weights()
    {
        LatencyMatrix[] matrices =
            [.. Enumerable.Range(1, 10).Select(seed => Matrices.Uniform(20, 1, 10, (ulong)seed))];

        double learned = Mean(s_learned);
        double unlearned = Mean(PolicyWeights.Of(new float[PolicyLayer.AllRows * PolicyWeights.Width]));

        Assert.True(learned < 0.6 * unlearned, $"the mean diameter is {learned}, {unlearned} without learning");

        double Mean(PolicyWeights weights) => matrices.Average(
            latencies => new LearnedBuilder(weights).Build(latencies, 2, new Rng(1)).Graph.Diameter().Latency);
    }

    [Fact]
    public void Weights_round_trip_through_text()
    {
        string text = s_learned.ToString();

        Assert.Equal(text, PolicyWeights.Parse(text, s_learned.Digest().ToString()).ToString());
        Assert.Equal(text, LearnedWeights.Text.ReplaceLineEndings(""));
    }

    [Fact]
    public void Damaged_weights_are_refused()
    {
        string text = LearnedWeights.Text;
        string[] damaged =
        [
            "", text[..^2], text + "AA", text.Replace(text[500], '?'),
            (text[0] == 'A' ? 'B' : 'A') + text[1..],
        ];

        Assert.All(damaged, one => Assert.Contains("damaged", Assert.Throws<InvariantViolationException>(
            () => PolicyWeights.Parse(one, LearnedWeights.Digest)).Message));
    }
}
