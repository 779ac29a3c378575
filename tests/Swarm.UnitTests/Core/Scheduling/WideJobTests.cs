using Swarm.Simulation.Scheduling;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>Cores that are too few for the next job are no sign of a faulty proposer.</summary>
public sealed class WideJobTests
{
    [Theory]
    [InlineData(1, 3, 3)]
    [InlineData(4, 3, 3)]
    [InlineData(4, 1, 8)]
    [InlineData(7, 2, 6)]
    [Trait("Tier", "Full")]
    public void Jobs_with_several_cores_wait_without_ballot_timeouts(int agents, int minCores, int maxCores)
    {
        Random random = new(1);
        BatchCluster cluster = new(agents, 8, 64);
        BatchJob[] jobs =
        [
            .. Enumerable.Range(0, 8 * agents).Select(i =>
                new BatchJob($"j{i}", $"u{i % 3}", i / 8, random.Next(2, 9), random.Next(minCores, maxCores + 1))),
        ];
        cluster.Submit(jobs);

        cluster.Run();

        Assert.Equal((jobs.Length, 0), (cluster.Runs.Count, cluster.RoundTimeouts));
    }
}
