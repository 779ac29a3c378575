using Xunit;

namespace Swarm.EndToEndTests.Tutorials;

/// <summary>The tutorials that run experiments.</summary>
public sealed class LabTutorialTests
{
    [Fact]
    [Trait("Tier", "Full")]
    public Task Experiment() => Tutorial.FollowAsync("experiment", TestHome.Recompiling);

    [Fact]
    [Trait("Tier", "Full")]
    public Task Own_policy() => Tutorial.FollowAsync("own-policy", TestHome.Recompiling);
}
