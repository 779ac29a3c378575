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

    [RequiresTool("nats-server", "chromium")]
    public async Task An_attempt_and_the_host_of_another_agent_are_charted_over_time()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(fixture.Programs, output, "a", "b");
        string id = await swarm.DispatchAsync(
            "a", "usage",
            "--bash", "work",
            $"{swarm.WaitFor("grow")}; held=$(printf '%050000000d' 0); timeout 3 yes >/dev/null || true; "
            + swarm.WaitFor("end"),
            "--on", "b");
        await using DashboardProcess dashboard =
            await DashboardProcess.StartAsync(swarm.Home, "--agent", "a", "--no-browser");
        await using Tab tab = await Tab.OpenAsync(fixture.Browser, dashboard.Url);
        await tab.GoAsync($"/campaigns/{id}/activities/work");
        await tab.Expect("#samples-memory").ToContainTextAsync(new Regex(@"up to \d(\.\d+)? MiB"));
        swarm.Open("grow");
        await tab.Expect("#samples-memory").ToContainTextAsync(new Regex(@"up to ([4-9]\d|\d{3})(\.\d+)? MiB"));
        await tab.Expect("#samples-cpu").ToContainTextAsync(new Regex(@"up to (0\.[2-9]|1\.)"));
        await tab.AssertAccessibleAsync();

        swarm.Open("end");
        await tab.Expect("#usage").ToContainTextAsync("Peak memory");
        await tab.Expect("#samples").ToHaveCountAsync(0);
        await tab.GoAsync("/swarm");
        await tab.Expect("#host-b .usage").ToHaveCountAsync(2);
        Assert.Empty(tab.Faults);
    }
}
