using Xunit;

namespace Swarm.BrowserTests;

/// <summary>What an open page shows when agents fail.</summary>
[Collection(DashboardCollection.Name)]
[Trait("Tier", "Full")]
public sealed class AgentLossTests(DashboardFixture fixture, ITestOutputHelper output)
{
    [RequiresTool("nats-server", "chromium")]
    public async Task The_page_outlives_its_agent_and_shows_what_the_loss_cost()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(fixture.Programs, output, "founder");
        await swarm.AddAsync("left", "--set", "tags.0=worker");
        await swarm.AddAsync("right", "--set", "tags.0=worker");
        await swarm.WaitForViewAsync("founder", "founder", "left", "right");
        string id = await swarm.DispatchAsync(
            "founder", "recovery",
            "--bash", "prepare", "head -c 50000 /dev/zero > in.dat", "--writes", "in.dat", "--on", "founder",
            "--bash", "train", $"{swarm.RecordExecution}; {swarm.WaitFor("end")}; echo done > model.txt",
            "--reads", "prepare", "--writes", "model.txt", "--on", "tag:worker");
        string victim = await swarm.WaitForRunsAsync("train", 1);
        string survivor = victim == "left" ? "right" : "left";

        await using DashboardProcess dashboard =
            await DashboardProcess.StartAsync(swarm.Home, "--agent", victim, "--no-browser");
        await using Tab tab = await Tab.OpenAsync(fixture.Browser, dashboard.Url);
        await tab.GoAsync($"/campaigns/{id}");
        await tab.Expect(".dag .node.running").ToContainTextAsync("train");
        await tab.Page.EvaluateAsync("window.isSameDocument = true");

        await swarm[victim].KillAsync();
        Assert.Equal(survivor, await swarm.WaitForRunsAsync("train", 2));
        swarm.Open("end");
        await tab.Expect(".title .badge").ToContainTextAsync("Completed");
        Assert.True(await tab.Page.EvaluateAsync<bool>("window.isSameDocument"));
        await tab.Expect("#findings").ToContainTextAsync($"Agent '{victim}' was lost");
        await tab.Expect("#findings").ToContainTextAsync("It cost 1 attempt");
        await tab.Expect("#findings").ToContainTextAsync($"Completed on {survivor}");
        await tab.Expect($".gantt .row:has(strong[title={victim}]) .event.failed").ToContainTextAsync("agent lost");
        await tab.Expect($".gantt .row:has(strong[title={victim}]) rect.failed").ToHaveCountAsync(1);

        await tab.Page.ClickAsync(".results a");
        await tab.Expect("#attempts").ToContainTextAsync("Lost with its agent");
        await tab.Expect("#inputs").ToContainTextAsync("prepare on founder");
        await tab.GoAsync($"/campaigns/{id}/data");
        await tab.Expect($"#flows tr:has-text('{survivor}') td:first-child").ToHaveTextAsync("founder");
        await tab.GoAsync("/swarm");
        await tab.Expect("#membership").ToContainTextAsync($"{victim} was lost");
        await tab.Expect(".rings circle").ToHaveCountAsync(2);

        await swarm[survivor].KillAsync();
        await swarm.Founder.KillAsync();
        await tab.Expect("#banner").ToContainTextAsync("No agent answers");
        await tab.Expect("#membership").ToContainTextAsync($"{victim} was lost");
        await swarm.Founder.StartAsync();
        await tab.Expect("#banner").ToBeEmptyAsync();
        Assert.Empty(tab.Faults);
    }

    [RequiresTool("nats-server", "chromium")]
    public async Task Pages_name_only_the_copies_that_exist_and_say_what_is_away_or_lost()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(fixture.Programs, output, "a", "b");
        string id = await swarm.DispatchAsync(
            "a", "copies",
            "--bash", "only", "echo 1 > only.png", "--writes", "only.png", "--on", "b",
            "--bash", "many", "mkdir d; touch d/{1..30}", "--writes", "d", "--on", "b",
            "--bash", "shared", "echo 2 > y", "--writes", "y", "--on", "b",
            "--bash", "reader", "cat y y > z", "--reads", "shared", "--writes", "z", "--on", "a");
        await swarm.WaitForEndAsync(id, "a");
        await using DashboardProcess dashboard =
            await DashboardProcess.StartAsync(swarm.Home, "--agent", "a", "--no-browser");
        await using Tab tab = await Tab.OpenAsync(fixture.Browser, dashboard.Url);
        await tab.GoAsync($"/campaigns/{id}/activities/shared");
        await tab.Expect("#outputs .holders").ToHaveTextAsync("a, b");

        (await swarm.RunAsync("agent", "stop", "b")).AssertSuccess();

        await tab.Expect("#outputs .holders").ToHaveTextAsync("a");
        await tab.GoAsync($"/campaigns/{id}/activities/only");
        await tab.Expect("#outputs .holders").ToContainTextAsync("Away");
        await tab.Expect("#outputs").ToContainTextAsync("away with b");
        (await swarm.RunAsync("agent", "evict", "b", "--agent", "a")).AssertSuccess();
        await tab.Expect("#outputs .holders").ToContainTextAsync("Lost");
        await tab.Expect("#outputs :is(td a, img)").ToHaveCountAsync(0);
        await tab.GoAsync($"/campaigns/{id}/data");
        await tab.Expect("#results tr:has-text('only.png') .holders").ToContainTextAsync("Lost");
        await tab.Expect("#results tr:has-text('reader') .holders").ToHaveTextAsync("a");
        await tab.Expect("#results").ToContainTextAsync("are lost at b");
        await tab.Expect("#results").ToContainTextAsync("many");
        await tab.AssertAccessibleAsync();
        Assert.Empty(tab.Faults);
    }
}
