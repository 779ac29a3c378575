using Swarm.Simulation.Sites;
using Xunit;

namespace Swarm.UnitTests.Core.Sites;

/// <summary>Linked sites under random faults, with all checkers.</summary>
public sealed class FederationSimulationTests
{
    [Fact]
    public void Every_campaign_ends_and_each_attempt_has_one_result_whatever_happens_to_the_links()
    {
        FederationSimulator[] federations =
            [.. Enumerable.Range(1, 8).Select(seed => new FederationSimulator((ulong)seed))];

        Array.ForEach(federations, federation => federation.Run());

        Assert.NotEqual(0, federations.Sum(federation => federation.Results));
        Assert.NotEqual(0, federations.Sum(federation => federation.Reclaimed));
        Assert.NotEqual(0, federations.Sum(federation => federation.Fenced));
    }
}
