using Microsoft.Playwright;
using Xunit;

namespace Swarm.BrowserTests;

/// <summary>The dashboard behind proxies that strip its path prefix, and behind those that do not.</summary>
[Collection(DashboardCollection.Name)]
[Trait("Tier", "Full")]
public sealed class PortalTests(DashboardFixture fixture)
{
    private const string ForeignLinks = """
        prefix => [...document.querySelectorAll("[href], [src], [action]")]
            .map(one => one.getAttribute("href") ?? one.getAttribute("src") ?? one.getAttribute("action"))
            .filter(url => !url.startsWith(prefix) && !url.startsWith("#"))
        """;

    [RequiresTool("nats-server", "chromium", RequiresToolAttribute.JupyterPython)]
    public async Task It_works_through_jupyter_server_proxy_which_never_logs_the_token()
    {
        await using JupyterServer jupyter = await JupyterServer.StartAsync(fixture.Swarm.Home);
        await using Tab tab = await Tab.OpenAsync(fixture.Browser, jupyter.LoginUrl);
        foreach (string path in new[] { "proxy/{port}/", "proxy/absolute/{port}" })
        {
            await using DashboardProcess dashboard = await StartAsync(jupyter.Url + path);
            await UseAsync(tab, dashboard.Url);
            Assert.Contains($"POST {dashboard.Url.AbsolutePath}", jupyter.Log);
            Assert.DoesNotContain(dashboard.Url.Fragment.Split('=')[1], jupyter.Log);

            await dashboard.Program.KillAsync();
            await tab.Expect("#banner").ToContainTextAsync("The proxy does not reach the dashboard");
        }
    }

    [RequiresTool("nats-server", "chromium")]
    public async Task It_works_through_a_simulated_Open_OnDemand_and_explains_a_wrong_public_url()
    {
        await using OnDemandProxy portal = new();
        await portal.StartAsync();
        await using Tab tab = await Tab.OpenAsync(fixture.Browser, new Uri(portal.Url));
        foreach (string mode in new[] { "node", "rnode" })
        {
            await using DashboardProcess dashboard =
                await StartAsync($"{portal.Url}{mode}/{OnDemandProxy.Node}/{{port}}/", "--listen", OnDemandProxy.Node);
            await UseAsync(tab, dashboard.Url);
        }

        await using DashboardProcess wrong = await StartAsync(
            $"https://{DashboardFixture.PortalHost}/node/{OnDemandProxy.Node}/{{port}}/",
            "--listen",
            OnDemandProxy.Node);
        await tab.GoAsync(wrong.Url.AbsolutePath + wrong.Url.Fragment);
        await tab.Expect("#banner").ToContainTextAsync("Compare --public-url");
    }

    private Task<DashboardProcess> StartAsync(string url, params string[] flags) =>
        DashboardProcess.StartAsync(fixture.Swarm.Home, ["--no-browser", "--public-url", url, .. flags]);

    private async Task UseAsync(Tab tab, Uri url)
    {
        // A user of the portal needs the token too.
        string home = url.AbsolutePath;
        string page = url.GetLeftPart(UriPartial.Path);
        await tab.GoAsync(page);
        await tab.Expect("h1").ToHaveTextAsync("Open the URL with the token");

        // Chromium shows Jupyter's JSON after the login with styles that Jupyter's own policy forbids.
        int faultsOfPortal = tab.Faults.Count();
        await tab.GoAsync(url.AbsoluteUri);
        await tab.Expect("h1").ToHaveTextAsync("Campaigns");
        await tab.WaitForPageAsync(home);
        await tab.Expect("body").ToHaveCSSAsync("background-color", "rgb(245, 246, 249)");
        Assert.DoesNotContain(
            await tab.Page.Context.CookiesAsync([new Uri(url, "../../1/").AbsoluteUri]),
            cookie => cookie.Name.StartsWith("swarm", StringComparison.Ordinal));

        string campaign = $"campaigns/{fixture.Campaign}";
        foreach (string path in new[]
        {
            "", "swarm", "nothing", campaign, $"{campaign}/activities", $"{campaign}/data", $"{campaign}/statistics",
            $"{campaign}/definition", $"{campaign}/runs", $"{campaign}/log", $"{campaign}/activities/draw/lineage",
            $"{campaign}/activities/draw",
        })
        {
            await tab.GoAsync(page + path);
            await tab.Expect("#problem").ToHaveCountAsync(path == "nothing" ? 1 : 0);
            Assert.Empty(await tab.Page.EvaluateAsync<string[]>(ForeignLinks, home));
        }

        await tab.Expect("img[alt$='plot.png']").ToHaveJSPropertyAsync("naturalWidth", 1);
        await tab.Page.ClickAsync("#inputs td:first-child a");
        IDownload download =
            await tab.Page.RunAndWaitForDownloadAsync(() => tab.Page.ClickAsync("#files td a:first-child"));
        Assert.Equal("42\n", await File.ReadAllTextAsync(await download.PathAsync()));

        // A live update, a redirect from a name, and a form with its redirect.
        string name = $"portal-{Guid.NewGuid():N}";
        await tab.GoAsync(page);
        string id = await fixture.Swarm.DispatchAsync("solo", name, "--bash", "work", fixture.Swarm.WaitFor("never"));
        await tab.Expect($"#campaign-{id}").ToContainTextAsync("Running");
        await tab.GoAsync($"{page}campaigns/{name}");
        await tab.WaitForPageAsync($"{home}campaigns/{id}");
        await tab.Page.ClickAsync("#cancel summary");
        await tab.Page.ClickAsync("#cancel button");
        await tab.Expect(".title .badge").ToContainTextAsync("Canceled");
        await tab.WaitForPageAsync($"{home}campaigns/{id}");
        Assert.Empty(tab.Faults.Skip(faultsOfPortal));
    }
}
