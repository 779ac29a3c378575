using Swarm.Simulation.Sites;
using Xunit;

namespace Swarm.UnitTests.Core.Sites;

/// <summary>Linked sites under random faults, with all checkers.</summary>
public sealed class FederationSimulationTests
{
    [Fact]
    [Trait("Tier", "Full")]
    public void Every_campaign_ends_and_each_attempt_has_one_result_whatever_happens_to_the_links()
    {
        FederationSimulator[] federations =
            [.. Enumerable.Range(1, 8).Select(seed => new FederationSimulator((ulong)seed))];

        Array.ForEach(federations, federation => federation.Run());

        Assert.NotEqual(0, federations.Sum(federation => federation.Results));
        Assert.NotEqual(0, federations.Sum(federation => federation.Reclaimed));
        Assert.NotEqual(0, federations.Sum(federation => federation.Expired));
        Assert.NotEqual(0, federations.Sum(federation => federation.Fenced));
        Assert.NotEqual(0, federations.Sum(federation => federation.Sandboxed));
    }

    [Fact]
    [Trait("Tier", "Full")]
    public void Attempts_continue_results_are_reused_and_hosted_campaigns_end()
    {
        FederationSimulator[] federations =
            [.. Enumerable.Range(1, 4).Select(seed => new FederationSimulator((ulong)seed, isResuming: true))];

        Array.ForEach(federations, federation => federation.Run());

        Assert.NotEqual(0, federations.Sum(federation => federation.Reused));
        Assert.NotEqual(0, federations.Sum(federation => federation.Released));
    }

    [Fact]
    public void A_campaign_ends_when_a_result_at_an_unreachable_site_cannot_be_computed_again()
    {
        // Under protocol 8 this seed leaves a campaign running.
        FederationSimulator federation = new(3, isStranding: true);

        federation.Run();

        Assert.InRange(federation.Results, 2, int.MaxValue);
    }
}
