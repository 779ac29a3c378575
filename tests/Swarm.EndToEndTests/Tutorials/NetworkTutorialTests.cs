using Xunit;

namespace Swarm.EndToEndTests.Tutorials;

/// <summary>The tutorials of several hosts and sites.</summary>
public sealed class NetworkTutorialTests
{
    [RequiresTool(RequiresToolAttribute.ReplicatingNats)]
    [Trait("Tier", "Full")]
    public Task Three_agents_step_by_step() => Tutorial.FollowAsync(
        "../reference/manual-setup",
        new KeyValuePair<string, string?>(
            "PATH",
            $"{SwarmBinary.Folder}:{Path.GetDirectoryName(Replicas.Server)}:"
            + Environment.GetEnvironmentVariable("PATH")));

    [RequiresTool("nats-server", "socat")]
    [Trait("Tier", "Full")]
    public Task Two_sites() => Tutorial.FollowAsync("two-sites");
}
