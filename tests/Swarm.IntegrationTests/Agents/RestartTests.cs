using Swarm.Agent.Storage.Workspaces;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Sdk;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>An agent restarted on the state of its previous process.</summary>
public sealed class RestartTests
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);

    [RequiresTool("nats-server")]
    public async Task A_result_is_published_by_a_retry_and_one_that_an_older_release_left_by_a_restart()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("make", "echo 1 > x; mkdir d; echo 2 > d/y", "x", "d") with { Placement = new("alpha") });
        string folder = Path.Combine(swarm["alpha"].Options.Fabric.Root, "campaigns", graph.Id.Text, "make");

        // Folders at the destinations block publishing, until they are removed and the campaign is retried.
        Directory.CreateDirectory(Path.Combine(folder, "x"));
        Directory.CreateDirectory(Path.Combine(folder, "d", "y"));
        Assert.Equal(ActivityState.Failed, (await swarm["alpha"].RunAsync(graph)).State);
        Directory.Delete(folder, recursive: true);
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        await client.RetryCampaignAsync(graph.Id.Text, []);
        Assert.Equal(ActivityState.Completed, (await swarm["alpha"].WaitForEndAsync(graph.Id)).State);
        Assert.Equal("2\n", swarm["alpha"].Read($"campaigns/{graph.Id}/make/d/y"));

        // Release 0.2.0 published after the result was accepted, and left this if it crashed in between.
        string run = swarm["alpha"].Store.Folders.Run(new ActivityId(graph.Id, 0), Attempt.First.Next);
        await Until.HoldsAsync(() => !Directory.Exists(run), s_timeout, "the result is settled");
        await swarm.CrashAsync("alpha");
        Directory.Delete(folder, recursive: true);
        Directory.CreateDirectory(run);
        PublishItem.Write(
            run,
            [
                new($"campaigns/{graph.Id}/make/x", "", Digest.Of("1\n"u8).ToString(), false),
                new($"campaigns/{graph.Id}/make/d", "y", Digest.Of("2\n"u8).ToString(), false),
            ]);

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
