using Xunit;

namespace Swarm.EndToEndTests.Tutorials;

/// <summary>The tutorials that need one host.</summary>
public sealed class LocalTutorialTests
{
    [RequiresTool("nats-server")]
    public Task First_campaign() => Tutorial.FollowAsync("first-campaign");

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public Task Sample_sheet() => Tutorial.FollowAsync("sample-sheet");
}
