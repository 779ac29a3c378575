using Xunit;

namespace Swarm.UnitTests.Architecture;

/// <summary>The text of the cloud-init example, which no test boots.</summary>
public sealed class CloudExampleTests
{
    [Fact]
    public void The_default_account_of_the_image_stays() => Assert.Contains(
        "\nusers:\n  - default",
        File.ReadAllText(Path.Combine(SourceTree.Root, "agents/cloud/user-data.yaml")),
        StringComparison.Ordinal);
}
