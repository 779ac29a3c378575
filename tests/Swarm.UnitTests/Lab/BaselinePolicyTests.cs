using Xunit;

namespace Swarm.UnitTests.Lab;

/// <summary>The baselines place as their definitions say, also when the queue is longer than a bid.</summary>
public sealed class BaselinePolicyTests : IDisposable
{
    private readonly LabFolder _lab = new();

    [Fact]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task Round_robin_gives_near_and_far_agents_equal_shares()
    {
        Assert.All(await PlaceAsync("round-robin"), agents =>
            Assert.Equal([20, 20, 20, 20], agents.CountBy(agent => agent).Select(share => share.Value)));
    }

    [Fact]
    [Trait("Tier", "Full")]
    public async Task Random_placement_differs_for_each_seed()
    {
        Assert.Equal(6, (await PlaceAsync("random")).DistinctBy(agents => string.Concat(agents[..16])).Count());
        Assert.Contains("wait at their agents", _lab.Last.Output);
    }

    [Theory]
    [InlineData("rate: 1")]
    [InlineData("rate: 10, arrivals: poisson")]
    [Trait("Tier", "Full")]
    public async Task Round_robin_keeps_its_turn_when_the_proposer_changes(string arrivals)
    {
        await _lab.MeasureAsync($$"""
            sites: {names: [a, b], latency: 30ms}
            agents: 5
            workload: {jobs: 100, {{arrivals}}}
            policy: round-robin
            """);
        string[] agents =
        [
            .. _lab.Read("out/events.csv").Split('\n').Where(line => line.Contains(",assigned,"))
                .Select(line => line.Split(',')[6]),
        ];
        Assert.Equal(5, agents.Distinct().Count());
        Assert.Equal(agents[..^5], agents[5..]);
    }

    public void Dispose() => _lab.Dispose();

    // The agents of the jobs, for each seed.
    private async Task<string[][]> PlaceAsync(string policy)
    {
        await _lab.RunAsync(0, $$"""
            sites: {names: [a, b], latency: 10ms}
            agents: {count: 4, cores: 1}
            workload: {jobs: 80, duration: 1s}
            policy: {{policy}}
            seeds: 6
            """);
        return
        [
            .. _lab.Read("out/events.csv").Split('\n').Where(line => line.Contains(",assigned,"))
                .Select(line => line.Split(',')).GroupBy(row => row[0], row => row[6], (_, agents) => agents.ToArray()),
        ];
    }
}
