using System.Text.RegularExpressions;
using Xunit;

namespace Swarm.BrowserTests;

/// <summary>A campaign's log and the usage of the hosts, which the dashboard collects from all agents.</summary>
[Collection(DashboardCollection.Name)]
[Trait("Tier", "Full")]
public sealed class LogAndHostTests(DashboardFixture fixture, ITestOutputHelper output)
{
    [RequiresTool("nats-server", "chromium")]
    public async Task The_log_and_the_hosts_cover_every_agent_and_name_one_that_is_dead()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(fixture.Programs, output, "a", "b");
        string id = await swarm.DispatchAsync(
            "a", "logs",
            "--bash", "near", $"echo begun; {swarm.WaitFor("end")}; echo 'ended <b>well</b>'", "--on", "a",
            "--bash", "far", "echo loaded; echo 'Ended badly' >&2; exit 3", "--on", "b",
            "--bash", "long", "seq -f '%060g' 1 1500", "--on", "a");
        await using DashboardProcess dashboard =
            await DashboardProcess.StartAsync(swarm.Home, "--agent", "a", "--no-browser");
        await using Tab tab = await Tab.OpenAsync(fixture.Browser, dashboard.Url);
        await tab.GoAsync("/swarm");
        Regex figures = new(@"\d+%\s+[\d.]+ .iB of [\d.]+ .iB\s*[\d.]+ .iB");
        await tab.Expect("#host-a").ToContainTextAsync(figures);
        await tab.Expect("#host-b").ToContainTextAsync(figures);

        await tab.GoAsync($"/campaigns/{id}");
        await tab.Page.ClickAsync(".tabs a:text-is('Log')");
        await tab.Expect("#lines tr:has-text('near') code").ToHaveTextAsync("begun");
        await tab.Expect("#cut a").ToHaveTextAsync("long");
        await tab.Expect("#lines tbody tr").ToHaveCountAsync(500);
        await tab.Page.FillAsync("#search", "ended");
        swarm.Open("end");
        await tab.Expect("#lines tbody td")
            .ToHaveTextAsync(["near", "stdout", "ended <b>well</b>", "far", "stderr", "Ended badly"]);
        await tab.AssertAccessibleAsync();
        await tab.Page.SelectOptionAsync("#filter-state", "failed");
        await tab.Expect("#lines code").ToHaveTextAsync(["Ended badly"]);
        Assert.EndsWith("/log?q=ended&state=failed", await tab.Page.EvaluateAsync<string>("location.href"));
        await tab.Page.ClickAsync("#lines a");
        await tab.Expect("h1").ToHaveTextAsync("far");

        await swarm["b"].KillAsync();
        await using DashboardProcess later =
            await DashboardProcess.StartAsync(swarm.Home, "--agent", "a", "--no-browser");
        await using Tab second = await Tab.OpenAsync(fixture.Browser, later.Url);
        await second.GoAsync($"/campaigns/{id}/log?q=ended");
        await second.Expect("#unavailable-b a").ToHaveTextAsync("far");
        await second.Expect("#lines code").ToHaveTextAsync(["ended <b>well</b>"]);
        await second.AssertAccessibleAsync();
        await second.GoAsync("/swarm");
        await second.Expect("#host-a").ToContainTextAsync(figures);
        await second.Expect("#host-b svg").ToHaveCountAsync(0);
        Assert.Empty(tab.Faults.Concat(second.Faults));
    }
}
