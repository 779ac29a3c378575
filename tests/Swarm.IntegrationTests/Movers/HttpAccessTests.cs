using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Movers;

/// <summary>Signed URLs, rate limits, proxies and credentials.</summary>
public sealed class HttpAccessTests : TestWithPrograms
{
    [Theory]
    [InlineData("/get.jsp?file=/sets/a.gmt", "get.jsp", "/get.jsp?file=/sets/a.gmt")]
    [InlineData("/files/my%20db.fa", "my db.fa", "/files/my%20db.fa")]
    [InlineData("/files/a%2Fb", "a%2Fb", "/files/a%2Fb")]
    [InlineData("/signed/db.fa?sig=a%2Fb%2B&x=1", "db.fa", "/signed/db.fa?sig=a%2Fb%2B&x=1")]
    [InlineData("/moved/db.fa", "db.fa", "/signed/real.fa?sig=1")]
    public async Task A_url_is_fetched_under_its_decoded_name(string path, string name, string content)
    {
        await using WebHost web = await WebHost.StartAsync(context =>
        {
            string target = context.Features.Get<Microsoft.AspNetCore.Http.Features.IHttpRequestFeature>()!.RawTarget;
            string agent = context.Request.Headers.UserAgent.ToString();
            bool isRefused = !agent.StartsWith("swarm/", StringComparison.Ordinal)
                || (target.StartsWith("/signed", StringComparison.Ordinal) && context.Request.Method == "HEAD");
            return isRefused ? Results.StatusCode(403).ExecuteAsync(context)
                : target == "/moved/db.fa" ? Results.Redirect("/signed/real.fa?sig=1").ExecuteAsync(context)
                : Serve(context, target);
        });
        await using TestNet net = TestNet.Create(new MoverOptions());

        await net.Add("alpha").Succeed(Orders.Single(
            Orders.Sh("use", $"test \"$(cat '{name}')\" = '{content}'").Reads($"http://127.0.0.1:{web.Port}{path}")));
    }

    [Theory]
    [InlineData(400, ErrorCode.BadReference)]
    [InlineData(403, ErrorCode.NotAllowed)]
    [InlineData(404, ErrorCode.BadReference)]
    public async Task A_refusal_fails_at_once_without_the_query(int status, ErrorCode code)
    {
        ConcurrentQueue<string> methods = new();
        await using WebHost web = await WebHost.StartAsync(context =>
        {
            methods.Enqueue(context.Request.Method);
            return Results.StatusCode(status).ExecuteAsync(context);
        });
        await using TestNet net = TestNet.Create(new MoverOptions());

        ActivityOutcome.Failed failed = await net.Add("alpha").Fail(Use($"http://127.0.0.1:{web.Port}/x?sig=TOKEN"));

        Assert.Equal(code, failed.Code);
        Assert.Equal(["HEAD", "GET"], methods);
        Assert.Contains("/x?***'", failed.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("TOKEN", failed.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("get 'https://h/a?sig=T&b=2': no", "get 'https://h/a?***': no")]
    [InlineData("http://h?T and HTTP://h/b?n=UTF-8''a&T", "http://h?*** and HTTP://h/b?***")]
    [InlineData("is s3://b/a?b there?", "is s3://b/a?b there?")]
    public void Queries_are_hidden_in_any_text(string text, string shown) => Assert.Equal(shown, DataRef.Redact(text));

    [Theory]
    [InlineData(429, 10, true)]
    [InlineData(503, 10, true)]
    [InlineData(429, 90, false)]
    public async Task A_server_is_not_asked_again_before_its_retry_after(int status, int seconds, bool isAwaited)
    {
        SkippingTime time = new();
        int asked = 0;
        await using WebHost web = await WebHost.StartAsync(context =>
        {
            Interlocked.Increment(ref asked);
            context.Response.Headers.RetryAfter = $"{seconds}";
            return time.Skipped.TotalSeconds < seconds
                ? Results.StatusCode(status).ExecuteAsync(context) : Serve(context, "abc");
        });
        IDataMover mover = Moves.Mover("http", new MoverOptions(), time);
        string url = $"http://127.0.0.1:{web.Port}/x";

        if (isAwaited)
        {
            Assert.Equal(3, Assert.Single(await mover.ListAsync(url)).SizeBytes);
        }
        else
        {
            await Assert.ThrowsAsync<SwarmException>(() => mover.ListAsync(url));
            await Assert.ThrowsAsync<SwarmException>(() => mover.ListAsync(url));
        }

        Assert.Equal(isAwaited ? 2 : 1, asked);
    }

    [Fact]
    public async Task A_credential_stays_within_its_prefix_and_host()
    {
        ConcurrentDictionary<string, string> seen = new();
        await using WebHost other = await WebHost.StartAsync(Record);
        await using WebHost web = await WebHost.StartAsync(context => context.Request.Path == "/lab/away"
            ? Results.Redirect($"http://127.0.0.1:{other.Port}/lab/there").ExecuteAsync(context) : Record(context));
        IDataMover mover = Moves.Mover("http", OptionsFor(web), TimeProvider.System).ForOwner(new("ann", []));

        foreach (string path in new[] { "lab/in", "lab/away", "lab2/x", "lab/../up", "lab/a%2F..%2F..%2Fb" })
        {
            await mover.ListAsync($"http://127.0.0.1:{web.Port}/{path}");
        }

        Assert.Equal(5, seen.Count);
        Assert.Equal(new("/lab/in", "Bearer t0ken"), Assert.Single(seen, one => one.Value.Length > 0));

        Task Record(HttpContext context)
        {
            seen[context.Request.Path.Value!] = context.Request.Headers.Authorization.ToString();
            return Serve(context, "abc");
        }
    }

    [Fact]
    public async Task A_protected_download_is_cached_for_its_owner_alone()
    {
        int downloads = 0;
        await using WebHost web = await WebHost.StartAsync(context =>
        {
            if (context.Request.Headers.Authorization == "Bearer t0ken")
            {
                downloads += context.Request.Method == "GET" ? 1 : 0;
            }
            else if (context.Request.Method != "HEAD")
            {
                return Results.StatusCode(401).ExecuteAsync(context);
            }

            context.Response.Headers["Repr-Digest"] =
                $"sha-256=:{Convert.ToBase64String(Digest.Of("secret"u8).ToArray())}:";
            return Serve(context, "secret");
        });
        await using TestNet net = TestNet.Create(OptionsFor(web));
        (TestSite alpha, TestSite beta) = (net.Add("alpha"), net.Add("beta"));
        string url = $"http://127.0.0.1:{web.Port}/lab/x";
        string pinned = $"{url}#sha256={Digest.Of("secret"u8)}";

        await alpha.Succeed(Use(url).By("ann"));
        await alpha.Succeed(Use(pinned).By("ann"));

        Assert.Equal(1, downloads);
        Assert.Equal(ErrorCode.NotAllowed, (await alpha.Fail(Use(url).By("bob"))).Code);
        Assert.Equal(ErrorCode.NotAllowed, (await alpha.Fail(Use(pinned).By("bob"))).Code);
        Assert.Equal(ErrorCode.NotAllowed, (await beta.Fail(Use(pinned).By("bob"))).Code);
        Assert.Equal(
            ErrorCode.NotAllowed,
            (await alpha.Fail(Use(url) with { Owner = new("ann", []) { VerificationError = "revoked" } })).Code);
    }

    [Fact]
    public async Task A_proxy_gets_its_login_and_is_bypassed_where_configured()
    {
        await using WebHost web = await WebHost.StartAsync(context => Serve(context, "direct"));
        await using WebHost proxy = await WebHost.StartAsync(context =>
        {
            context.Response.Headers.ProxyAuthenticate = "Basic realm=\"site\"";
            return context.Request.Headers.ProxyAuthorization == $"Basic {Convert.ToBase64String("u:pw"u8)}"
                ? Serve(context, "by the proxy") : Results.StatusCode(407).ExecuteAsync(context);
        });
        HttpOptions http = new()
        {
            Proxy = $"http://127.0.0.1:{proxy.Port}",
            ProxyUser = "u",
            ProxyPasswordFile = Moves.Private(_files.Write("password", "pw\n")),
        };

        Assert.Equal("by the proxy".Length, await SizeAsync(http, "http"));
        Assert.Equal("direct".Length, await SizeAsync(http with { NoProxy = ["127.0.0.1"] }, "http"));
        SwarmException refused =
            await Assert.ThrowsAsync<SwarmException>(() => SizeAsync(http with { ProxyUser = null }, "https"));
        Assert.Contains("movers.http.proxy", refused.Message, StringComparison.Ordinal);

        async Task<long> SizeAsync(HttpOptions options, string scheme) => Assert.Single(
            await Moves.Mover("http", new MoverOptions { Http = options }, TimeProvider.System)
                .ListAsync($"{scheme}://127.0.0.1:{web.Port}/x")).SizeBytes;
    }

    [Fact]
    public async Task A_login_cookie_lasts_for_one_chain_of_redirects()
    {
        int logins = 0;
        await using WebHost web = await WebHost.StartAsync(context =>
        {
            if (context.Request.Path == "/login")
            {
                context.Response.Headers.SetCookie = new(["far=1; Domain=example.org", $"id={++logins}; Path=/"]);
                return Results.Redirect("/data/x").ExecuteAsync(context);
            }

            return context.Request.Headers.Cookie.ToString() is { Length: > 0 } cookie
                ? Serve(context, cookie) : Results.Redirect("/login").ExecuteAsync(context);
        });
        await using TestNet net = TestNet.Create(new MoverOptions());

        await net.Add("alpha").Succeed(Orders.Single(
            Orders.Sh("use", "test \"$(cat x)\" = id=2").Reads($"http://127.0.0.1:{web.Port}/data/x")));
    }

    [Fact]
    public async Task A_server_is_asked_not_to_compress()
    {
        await using WebHost web =
            await WebHost.StartAsync(context => Serve(context, context.Request.Headers.AcceptEncoding.ToString()));

        await Moves.Mover("http", new MoverOptions(), TimeProvider.System)
            .FetchAsync(Moves.Of($"http://127.0.0.1:{web.Port}/x", _files.Below("x")));

        Assert.Equal("identity", await File.ReadAllTextAsync(_files.Below("x")));
    }

    private static RunOrder Use(string reference) => Orders.Single(Orders.Sh("use", "true").Reads(reference));

    private static Task Serve(HttpContext context, string text) => Results.Bytes(
        System.Text.Encoding.UTF8.GetBytes(text),
        enableRangeProcessing: true,
        entityTag: new EntityTagHeaderValue("\"v1\"")).ExecuteAsync(context);

    private MoverOptions OptionsFor(WebHost web) => new()
    {
        Http = new HttpOptions
        {
            Credentials =
            [
                new HttpCredentialOptions
                {
                    Prefix = $"http://127.0.0.1:{web.Port}/lab",
                    Owners = ["ann"],
                    TokenFile = Moves.Private(_files.Write("token", "t0ken\r\n")),
                },
            ],
        },
    };
}
