using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>An agent restarted on the state of its previous process.</summary>
public sealed class RestartTests
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);

    [RequiresTool("nats-server")]
    public async Task A_result_in_the_log_that_was_not_published_is_published_after_a_restart()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("make", "echo 1 > x; mkdir d; echo 2 > d/y", "x", "d") with { Placement = new("alpha") });
        string folder = Path.Combine(swarm["alpha"].Options.Fabric.Root, "campaigns", graph.Id.Text, "make");

        // Folders at the destinations block publishing, which looks like a crash before publication.
        Directory.CreateDirectory(Path.Combine(folder, "x"));
        Directory.CreateDirectory(Path.Combine(folder, "d", "y"));
        Assert.Equal(ActivityState.Completed, (await swarm["alpha"].RunAsync(graph)).State);
        Assert.Null(swarm["alpha"].Read($"campaigns/{graph.Id}/make/d/y"));
        await swarm.CrashAsync("alpha");
        Directory.Delete(folder, recursive: true);

        LiveAgent again = await swarm.AddAsync("alpha");
        await Until.HoldsAsync(
            () => again.Read($"campaigns/{graph.Id}/make/d/y") is not null, s_timeout, "what it made is published");
        await Until.HoldsAsync(() => Runs(again).Length == 0, s_timeout, "its private folder is gone");
        Assert.Equal("1\n", again.Read($"campaigns/{graph.Id}/make/x"));

        await swarm.CrashAsync("alpha");
        DateTime written = File.GetLastWriteTimeUtc(Path.Combine(folder, "x"));
        await swarm.AddAsync("alpha");
        Assert.Equal(written, File.GetLastWriteTimeUtc(Path.Combine(folder, "x")));
    }

    private static string[] Runs(LiveAgent agent)
    {
        string runs = Path.Combine(agent.Options.Fabric.Root, ".swarm", "runs");
        return Directory.Exists(runs) ? [.. Directory.GetDirectories(runs).SelectMany(Directory.GetDirectories)] : [];
    }
}
