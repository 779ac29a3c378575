using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Swarm.Dashboard.Server;
using Swarm.UnitTests.Cli;
using Xunit;

namespace Swarm.UnitTests.Dashboard;

/// <summary>The options and the access checks of a dashboard behind a proxy.</summary>
public sealed class PublicUrlTests
{
    private const string Portal = "https://portal.test";

    private static readonly ServiceProvider s_services = new ServiceCollection().AddLogging().BuildServiceProvider();

    private readonly AccessGuard _guard = new(PublicUrl.Parse("https://Portal.test:443/node/n1/{port}"));

    private string Root => _guard.UrlAt(8080).AbsolutePath["/node/n1/8080".Length..^1];

    private string Token => _guard.UrlAt(8080).Fragment["#token=".Length..];

    [Theory]
    [InlineData("--public-url /proxy/{port}/", "an http or https URL")]
    [InlineData("--public-url ftp://hub.test/{port}/", "an http or https URL")]
    [InlineData("--public-url https://hub.test/{port}/?token=1", "only a host and a path")]
    [InlineData("--public-url https://ada:word@hub.test/{port}/", "only a host and a path")]
    [InlineData("--public-url https://hub.test//proxy/{port}/", "only a host and a path")]
    [InlineData("--public-url https://hub.test/{host}/{port}/", "only a host and a path")]
    [InlineData("--public-url https://hub.test/proxy/8080/", "or add --port")]
    [InlineData("--listen 127.0.0.2", "needs --public-url")]
    [InlineData("--listen n1 --public-url https://hub.test/{port}/", "must be an IP address")]
    public async Task An_address_that_cannot_work_is_refused(string flags, string message)
    {
        CliRunner swarm = new();

        Assert.Equal(2, await swarm.RunAsync(["dashboard", .. flags.Split(' ')]));
        Assert.Contains(message, swarm.Error);
    }

    [Theory]
    [InlineData("/node/n1/8080ROOT/swarm", "/swarm")]
    [InlineData("ROOT/swarm", "/swarm")]
    [InlineData("ROOT//swarm", "/swarm")]
    [InlineData("/node/n1/8080ROOT", "/")]
    public async Task The_prefix_is_removed_unless_the_proxy_has_done_it(string path, string expected) => Assert.Equal(
        expected, (await PostAsync("portal.test", Portal, "Swarm-Token", Token, path)).HttpContext.Request.Path.Value);

    [Fact]
    public async Task A_request_outside_the_random_path_gets_no_cookie_even_with_the_token()
    {
        HttpResponse response = await PostAsync("portal.test", Portal, "Swarm-Token", Token, "/node/n1/8080/");

        Assert.Equal((401, 0), (response.StatusCode, response.Headers.SetCookie.Count));
    }

    [Theory]
    [InlineData("portal.test", Portal, 204)]
    [InlineData("n1:8080", Portal, 204)]
    [InlineData("localhost:8080", Portal, 204)]
    [InlineData("n2:8080", Portal, 403)]
    [InlineData("node", Portal, 403)]
    [InlineData("other.test", Portal, 403)]
    [InlineData("portal.test", "http://portal.test", 403)]
    [InlineData("portal.test", "https://portal.test:8443", 403)]
    [InlineData("n1:8080", "http://n1:8080", 403)]
    [InlineData("portal.test", null, 403)]
    public async Task Only_the_public_url_decides_the_host_and_the_origin(string host, string? origin, int status) =>
        Assert.Equal(status, (await PostAsync(host, origin, "Swarm-Token", Token)).StatusCode);

    [Fact]
    public async Task The_token_buys_a_cookie_for_the_prefix_which_other_cookies_do_not_hide()
    {
        Assert.Matches($"^{Portal}/node/n1/8080/[0-9a-f]{{32}}/#token=", _guard.UrlAt(8080).AbsoluteUri);
        Assert.Equal(401, (await PostAsync("portal.test", Portal, "Swarm-Token", "0")).StatusCode);
        string cookie = (await PostAsync("portal.test", Portal, "Swarm-Token", Token)).Headers.SetCookie.ToString();
        Assert.Matches(
            $"^swarm-dashboard=[0-9a-f]{{64}}; path=/node/n1/8080{Root}; secure; samesite=strict; httponly$", cookie);

        const string Others = """a={"b": [1, 2]}; swarm-dashboard=0""";
        Assert.Equal(401, (await PostAsync("portal.test", Portal, "Cookie", Others)).StatusCode);
        string all = $"{Others}; {cookie.Split(';')[0]}; {Others}";
        Assert.Equal(200, (await PostAsync("portal.test", Portal, "Cookie", all)).StatusCode);
    }

    private async Task<HttpResponse> PostAsync(
        string host, string? origin, string header, string value, string path = "ROOT/")
    {
        DefaultHttpContext http = new() { RequestServices = s_services };
        (http.Request.Method, http.Connection.LocalPort) = ("POST", 8080);
        http.Request.Path = path.Replace("ROOT", Root, StringComparison.Ordinal);
        (http.Request.Headers.Host, http.Request.Headers.Origin, http.Request.Headers[header]) = (host, origin, value);
        http.Request.Headers["X-Forwarded-Host"] = "portal.test";
        await _guard.InvokeAsync(http, _ => Task.CompletedTask);
        return http.Response;
    }
}
