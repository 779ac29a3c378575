using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Two swarms with their own logs and authorities work together.</summary>
public sealed class LinkedSiteTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    [RequiresTool("nats-server")]
    public async Task An_activity_runs_at_the_other_site_and_its_data_travels_both_ways()
    {
        await using TestSwarm lab = TestSwarm.Empty(programs, output);
        await using TestSwarm centre = TestSwarm.Empty(programs, output);
        await Task.WhenAll(lab.FoundSiteAsync("instrument"), centre.FoundSiteAsync("hpc"));
        await lab.LinkAsync(centre, "centre");

        string id = await lab.DispatchAsync(
            "instrument", "across",
            "--bash", "acquire", "echo $SWARM_AGENT > a", "--writes", "a", "--on", "instrument",
            "--bash", "reduce", "(cat a; echo $SWARM_AGENT) > b", "--reads", "acquire", "--writes", "b",
            "--on", "site:centre",
            "--bash", "view", "(cat b; echo $SWARM_AGENT) > c", "--reads", "reduce", "--writes", "c",
            "--on", "instrument",
            "--bash", "remote", "echo new > d", "--writes", "d", "--on", "site:centre",
            "--bash", "result", "cat d d > e", "--reads", "remote", "--writes", "e", "--on", "site:centre");

        CampaignJson facts = await lab.WaitForEndAsync(id, "instrument");
        Assert.True(facts.State == "Completed", $"{facts.State}: {facts.RootCause}");
        Assert.Equal("site:centre", facts.AgentOf("reduce"));
        (await lab.RunAsync("data", "get", $"{id}/view/c", "c")).AssertSuccess();
        Assert.Equal("instrument\nhpc\ninstrument\n", File.ReadAllText(lab.Home.File("c")));

        await centre.Founder.KillAsync();
        (await lab.RunAsync("data", "get", id, "results")).AssertSuccess();
        CommandResult partial = await lab.RunAsync("data", "get", id, "out", "--all");

        Assert.Equal("new\nnew\n", File.ReadAllText(lab.Home.File("results/result/e")));
        Assert.Equal(4, partial.ExitCode);
        Assert.Contains("'remote' on site:centre", partial.Error, StringComparison.Ordinal);
        Assert.True(File.Exists(lab.Home.File("out/view/c")));
    }
}
