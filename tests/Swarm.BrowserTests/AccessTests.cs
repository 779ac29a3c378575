using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Xunit;

namespace Swarm.BrowserTests;

/// <summary>The token, the checks of Host and Origin, and how files are served.</summary>
[Collection(DashboardCollection.Name)]
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class AccessTests(DashboardFixture fixture) : IDisposable
{
    private readonly HttpClient _http = new(new HttpClientHandler { AllowAutoRedirect = false, UseProxy = false });

    private Uri Url => fixture.Dashboard.Url;

    private string Root => Url.AbsolutePath.TrimEnd('/');

    public void Dispose() => _http.Dispose();

    [RequiresTool("nats-server", "chromium")]
    public async Task The_token_is_required_and_is_exchanged_for_a_strict_cookie()
    {
        Assert.Equal("127.0.0.1", Url.Host);
        foreach (string path in new[] { "/", "/?token=", "/?token=0", "/swarm", $"/files/{DigestOf("42\n")}" })
        {
            Assert.Equal(HttpStatusCode.Unauthorized, (await GetAsync(path)).StatusCode);
        }

        HttpResponseMessage exchange = await GetAsync($"//swarm{Url.Query}&q=a");
        Assert.Equal($"{Root}/swarm?q=a", exchange.Headers.Location?.OriginalString);
        Assert.Matches(
            $"^swarm-dashboard=[0-9a-f]{{64}}; path={Root}; samesite=strict; httponly$",
            Assert.Single(exchange.Headers.GetValues("Set-Cookie")));

        HttpResponseMessage page = await GetAsync("/swarm");
        Assert.Equal(HttpStatusCode.OK, page.StatusCode);
        string policy = Assert.Single(page.Headers.GetValues("Content-Security-Policy"));
        Assert.StartsWith("default-src 'none';", policy);
        Assert.DoesNotContain("unsafe", policy);
    }

    [RequiresTool("nats-server", "chromium")]
    public async Task A_server_on_another_port_gets_no_cookie_and_cannot_learn_its_path()
    {
        await using Tab tab = await Tab.OpenAsync(fixture.Browser, Url);
        await tab.Expect("h1").ToHaveTextAsync("Campaigns");
        using TcpListener other = new(IPAddress.Loopback, 0);
        other.Start();

        Task visit = tab.Page.EvaluateAsync($"location.href = 'http://{other.LocalEndpoint}/'");
        using TcpClient browser = await other.AcceptTcpClientAsync().WaitAsync(DashboardProcess.Limit);
        using StreamReader request = new(browser.GetStream());
        List<string> lines = [];
        while (await request.ReadLineAsync().WaitAsync(DashboardProcess.Limit) is { Length: > 0 } line)
        {
            lines.Add(line);
        }

        await browser.GetStream().WriteAsync("HTTP/1.1 204 No Content\r\n\r\n"u8.ToArray());
        await visit;
        Assert.Equal("GET / HTTP/1.1", lines[0]);
        Assert.DoesNotContain(lines, line => line.Contains("swarm-dashboard") || line.Contains(Root));
        foreach (string path in new[] { "/", "/swarm", "/assets/dashboard.js" })
        {
            HttpResponseMessage refusal = await _http.GetAsync(new Uri(Url, path));
            Assert.Equal(HttpStatusCode.Unauthorized, refusal.StatusCode);
            Assert.DoesNotContain(Root, $"{refusal}{await refusal.Content.ReadAsStringAsync()}");
        }
    }

    [RequiresTool("nats-server", "chromium")]
    public async Task Another_host_or_origin_is_refused_and_only_a_post_changes_anything()
    {
        await GetAsync("/" + Url.Query);
        string retry = $"/campaigns/{fixture.Campaign}/retry";
        (HttpMethod Method, string Path, string Header, string Value)[] refused =
        [
            (HttpMethod.Get, "/" + Url.Query, "Host", $"example.test:{Url.Port}"),
            (HttpMethod.Get, "/", "Origin", "http://example.test"),
            (HttpMethod.Post, retry, "Origin", $"http://127.0.0.1:{Url.Port + 1}"),
            (HttpMethod.Post, retry, "Origin", "null"),
            (HttpMethod.Post, retry, "Accept", "*/*"),
        ];
        foreach ((HttpMethod method, string path, string header, string value) in refused)
        {
            using HttpRequestMessage request = new(method, At(path)) { Headers = { { header, value } } };
            Assert.Equal(HttpStatusCode.Forbidden, (await _http.SendAsync(request)).StatusCode);
        }

        Assert.Equal(HttpStatusCode.MethodNotAllowed, (await GetAsync(retry)).StatusCode);
        CampaignJson campaign = new(await fixture.Swarm.JsonAsync("campaign", "show", fixture.Campaign));
        Assert.Equal(1, campaign.AttemptsOf(DashboardFixture.Markup));
    }

    [RequiresTool("nats-server", "chromium")]
    public async Task Only_a_raster_image_is_served_inline()
    {
        await GetAsync("/" + Url.Query);
        string png = Convert.ToHexStringLower(SHA256.HashData(Convert.FromBase64String(DashboardFixture.Png)));
        string svg = DigestOf("<svg onload=\"alert(1)\"/>\n");
        Assert.Equal("image/png", (await GetAsync($"/previews/{png}")).Content.Headers.ContentType?.MediaType);
        foreach (string path in new[]
        {
            $"/previews/{svg}", $"/files/{svg}?name=a%0d%0ab%22.html", $"/files/{png}",
            $"/campaigns/{fixture.Campaign}/activities/1/attempts/1/log",
        })
        {
            HttpResponseMessage file = (await GetAsync(path)).EnsureSuccessStatusCode();
            Assert.Equal("application/octet-stream", file.Content.Headers.ContentType?.MediaType);
            Assert.Equal("attachment", file.Content.Headers.ContentDisposition?.DispositionType);
            Assert.Equal(["nosniff"], file.Headers.GetValues("X-Content-Type-Options"));
        }
    }

    [RequiresTool("nats-server", "chromium")]
    public async Task A_malformed_url_gets_a_page_and_no_internal_error()
    {
        await GetAsync("/" + Url.Query);
        string campaign = $"/campaigns/{fixture.Campaign}";
        foreach ((string path, int status) in new[]
        {
            ("/nothing", 404), ("/files/xyz", 400), ("/data", 400), ($"{campaign}/activities/99", 404),
            ($"{campaign}/activities/-1", 404), ($"{campaign}/activities/0?attempt=7", 200),
            ($"{campaign}?from=1e300&to=-5&graph=x", 200), ($"{campaign}?from=NaN&to=0", 200),
            ($"{campaign}/activities?page=2147483647&state=x&sort=y", 200), ("/?page=-1", 200),
        })
        {
            HttpResponseMessage page = await GetAsync(path);
            Assert.Equal((path, status), (path, (int)page.StatusCode));
            Assert.Equal("text/html", page.Content.Headers.ContentType?.MediaType);
        }

        Assert.Equal(
            $"{Root}{campaign}/data", (await GetAsync($"{campaign[..^1]}/data")).Headers.Location?.OriginalString);
    }

    [RequiresTool("nats-server", "chromium")]
    public async Task A_port_in_use_is_reported() =>
        (await fixture.Swarm.RunAsync("dashboard", "--no-browser", "--port", $"{Url.Port}"))
            .AssertRefused(78, $"port {Url.Port}", "--port");

    [RequiresTool("nats-server", "chromium")]
    public async Task The_browser_is_opened_without_the_token_on_its_command_line()
    {
        TestHome home = fixture.Swarm.Home;
        string arguments = home.File("arguments");
        string browser =
            home.File("browser", $"#!/bin/sh\necho \"$@\" > {arguments}.new; mv {arguments}.new {arguments}\n");
        File.SetUnixFileMode(browser, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        await using DashboardProcess dashboard = await DashboardProcess.WhenReadyAsync(
            home.Start(["dashboard", "--output", "json"], new KeyValuePair<string, string?>("BROWSER", browser)));
        await Until.HoldsAsync(() => File.Exists(arguments), DashboardProcess.Limit, "the browser is started");
        string page = (await File.ReadAllTextAsync(arguments)).Trim();

        await using Tab tab = await Tab.OpenAsync(fixture.Browser, new Uri("about:blank"));
        await tab.Page.GotoAsync(
            new Uri(page).AbsoluteUri, new() { WaitUntil = Microsoft.Playwright.WaitUntilState.Commit });
        await tab.Expect("h1").ToHaveTextAsync("Campaigns");

        using System.Diagnostics.Process terminate = System.Diagnostics.Process.Start(
            "/bin/sh", ["-c", $"kill -TERM {dashboard.Program.ProcessId}"]);
        CommandResult end = (await dashboard.Program.WaitAsync(DashboardProcess.Limit)).AssertSuccess();
        Assert.StartsWith(tab.Page.Url + "?token=", end.Json.GetProperty("url").GetString());
        Assert.False(File.Exists(page));
        await tab.Expect("#banner").ToContainTextAsync("The dashboard has stopped");
    }

    private static string DigestOf(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private Task<HttpResponseMessage> GetAsync(string path) => _http.GetAsync(At(path));

    private Uri At(string path) => new($"http://{Url.Authority}{Root}{path}");
}
