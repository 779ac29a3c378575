using Swarm.Core.Primitives;
using Swarm.Core.Topology;
using Swarm.Overlay.Builders;
using Swarm.Sdk;
using Xunit;

namespace Swarm.UnitTests.Lab;

/// <summary>Experiments with an overlay and a workload, cut links or firewalls.</summary>
public sealed class OverlayExperimentTests : IDisposable
{
    private const string Base = "sites: {matrix: fabric}\nagents: 20\nworkload: {jobs: 4, duration: 100ms}\n";

    private readonly LabFolder _lab = new();

    [Theory]
    [InlineData("chord", true)]
    [InlineData("all-to-all", false)]
    [Trait("Tier", "Full")]
    public async Task A_view_change_is_measured(string builder, bool hasRings)
    {
        Dictionary<string, double> metrics = await _lab.MeasureAsync(
            Base + $"overlay: {{builder: {builder}}}\nfaults: [{{at: 0s, kind: kill, agents: 2}}]");

        Assert.InRange(metrics["agreed_view_s"] - metrics["detection_s"], 0.05, 0.25);
        Assert.InRange(metrics["membership_messages_per_agent"], 1, 40);
        Assert.Equal(hasRings, metrics.ContainsKey("diameter_ms"));
    }

    [Theory]
    [InlineData("overlay: {nodes: 9}", "sim", "follows from 'agents'")]
    [InlineData("overlay: {builder: perigee}", "sim", "all-to-all")]
    [InlineData("overlay: {builder: chord}", "local", "always search")]
    [InlineData("faults: [{at: 1s, kind: cut-link, agents: 1}]", "sim", "two ends")]
    [InlineData("faults: [{at: 1s, kind: firewall}]", "sim", "no link would be left")]
    [InlineData("faults: [{at: 1s, kind: firewall, agents: 1}]", "local", "backend netns")]
    public async Task What_cannot_be_honoured_is_refused(string line, string backend, string reason)
    {
        await _lab.RunAsync(ExitCode.Usage, Base + line, "--backend", backend, "--check");
        Assert.Contains(reason, $"{_lab.Last.Error}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(51, 0)]
    [InlineData(50, 8)]
    public void Chord_s_rings_have_its_fingers(int nodes, int missing)
    {
        LatencyMatrix latencies = new(nodes, (_, _) => 1);
        OverlayGraph fingers = new ChordBuilder().Build(latencies, 5, new Rng(1)).Graph;
        OverlayGraph rings = new ChordBuilder().BuildRings(latencies, 5, new Rng(1)).ToGraph(latencies);

        Assert.Equal(
            2 * missing,
            Enumerable.Range(0, nodes).Sum(node => fingers.LinksOf(node).Except(rings.LinksOf(node)).Count()));
    }

    public void Dispose() => _lab.Dispose();
}
