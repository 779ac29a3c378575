using Xunit;

namespace Swarm.EndToEndTests.Tutorials;

/// <summary>The tutorials that run experiments.</summary>
public sealed class LabTutorialTests
{
    // The simulator runs long enough for profiling and recompiling its hot code to pay.
    [Fact]
    [Trait("Tier", "Full")]
    public Task Experiment() =>
        Tutorial.FollowAsync("experiment", new("DOTNET_TC_CallCounting", null), new("DOTNET_TieredPGO", "1"));

    [Fact]
    [Trait("Tier", "Full")]
    public Task Own_policy() =>
        Tutorial.FollowAsync("own-policy", new KeyValuePair<string, string?>("DOTNET_TC_CallCounting", null));
}
