using Xunit;
using Xunit.Abstractions;

namespace Swarm.BrowserTests;

/// <summary>The grid of runs, and the filter on metadata.</summary>
[Collection(DashboardCollection.Name)]
[Trait("Tier", "Full")]
public sealed class RunsAndMetadataTests(DashboardFixture fixture, ITestOutputHelper output)
{
    [RequiresTool("nats-server", "chromium")]
    public async Task The_grid_compares_runs_and_a_value_of_metadata_leads_to_its_activities()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(fixture.Programs, output, "a");
        await swarm.DispatchAsync("a", "twice", "--bash", "cut-1", "true", "--bash", "cut-2", "false");
        string id = await swarm.DispatchAsync(
            "a", "twice",
            "--bash", "cut-1", "true", "--metadata", "tissue", "<b>lung & more",
            "--bash", "cut-2", "true", "--metadata", "tissue", "liver");
        await using DashboardProcess dashboard =
            await DashboardProcess.StartAsync(swarm.Home, "--agent", "a", "--no-browser");
        await using Tab tab = await Tab.OpenAsync(fixture.Browser, dashboard.Url);

        await tab.GoAsync($"/campaigns/{id}/runs");
        await tab.Expect("#runs .cell").ToContainTextAsync(["2 completed", "1 completed, 1 failed"]);
        await tab.AssertAccessibleAsync();

        await tab.GoAsync($"/campaigns/{id}/activities/cut-1");
        await tab.Expect("#metadata .tag").ToHaveTextAsync("tissue=<b>lung & more");
        await tab.AssertAccessibleAsync();
        await tab.Page.ClickAsync("#metadata .tag");
        await tab.Expect("#activity-0").ToContainTextAsync("cut-1");
        await tab.Expect("#activity-1").ToHaveCountAsync(0);
        await tab.Page.FillAsync("#filter-where", "tissue");
        await tab.Expect("#gap").ToContainTextAsync("KEY=VALUE");
        Assert.Empty(tab.Faults);
    }
}
