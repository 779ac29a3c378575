using Swarm.Lab.Results;
using Xunit;

namespace Swarm.UnitTests.Lab;

/// <summary>Three agents are near the broker, and one is far away. The seed determines the proposer.</summary>
public sealed class DistantAgentTests : IDisposable
{
    private readonly LabFolder _lab = new();

    [Theory]
    [InlineData("15ms")]
    [InlineData("150ms")]
    public async Task Long_jobs_go_to_a_much_faster_agent_whose_bid_is_late(string latency) =>
        Assert.All(await MeasureAsync(latency, 10, "100s", Metric.Makespan), one => Assert.InRange(one, 10, 12));

    [Theory]
    [InlineData(1, "100s")]
    [InlineData(1.1, "100s")]
    [InlineData(10, "2s")]
    [Trait("Tier", "Full")]
    public async Task A_near_proposer_does_not_wait_for_a_small_gain(double speed, string duration) =>
        Assert.InRange((await MeasureAsync("150ms", speed, duration, Metric.SelectionMean)).Min(), 0, 0.05);

    public void Dispose() => _lab.Dispose();

    private async Task<IEnumerable<double>> MeasureAsync(string latency, double speed, string duration, Metric metric)
    {
        await _lab.RunAsync(0, FormattableString.Invariant($$"""
            sites: {names: [near, far], latency: {{latency}}}
            agents: [{count: 3, site: near, cores: 4}, {count: 1, site: far, cores: 32, speed: {{speed}}}]
            workload: {jobs: 8, duration: {{duration}}}
            seeds: 6
            """));
        return new ResultFolder(_lab.PathOf("out")).Load().Cases[0].ValuesOf(metric);
    }
}
