using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Movers;

/// <summary>Downloads from compliant and non-compliant web servers.</summary>
public sealed class HttpMoverTests
{
    private const int SizeBytes = 4 << 20;

    private static readonly byte[] s_content = Content();
    private static readonly Digest s_digest = Digest.Of(s_content);

    [Fact]
    public async Task An_interrupted_download_resumes_with_a_range_and_is_then_cached()
    {
        await using WebHost web = await WebHost.StartAsync(context => Serve(context, tag: "\"v1\""));
        await using FaultyProxy proxy = new(web.Port);
        await using TestNet net = new() { Movers = new MoverOptions() };
        TestSite site = net.Add("alpha");
        proxy.CutAfter(SizeBytes * 6 / 10);

        await site.Succeed(Use($"http://127.0.0.1:{proxy.Port}/big"));
        Assert.Equal(1, proxy.Faults);
        Assert.InRange(proxy.Passed, SizeBytes, SizeBytes + 100_000);

        await site.Succeed(Use($"http://127.0.0.1:{proxy.Port}/big"));
        Assert.InRange(proxy.Passed, SizeBytes, SizeBytes + 100_000);
        Assert.Equal(SizeBytes, site.Store.SizeOf(s_digest));
    }

    [Fact]
    public async Task A_download_without_an_ETag_restarts_from_the_beginning()
    {
        await using WebHost web = await WebHost.StartAsync(context => Serve(context, tag: null));
        await using FaultyProxy proxy = new(web.Port);
        await using TestNet net = new() { Movers = new MoverOptions() };
        proxy.CutAfter(SizeBytes / 2);

        await net.Add("alpha").Succeed(Use($"http://127.0.0.1:{proxy.Port}/big"));

        Assert.InRange(proxy.Passed, SizeBytes * 14L / 10, SizeBytes * 16L / 10);
    }

    [Fact]
    public async Task A_complete_download_that_did_not_fit_in_the_store_stays_resumable()
    {
        await using WebHost web = await WebHost.StartAsync(context =>
            HttpMethods.IsHead(context.Request.Method)
                ? Results.StatusCode(StatusCodes.Status405MethodNotAllowed).ExecuteAsync(context)
                : Serve(context, tag: null));
        await using TestNet net = new() { Movers = new MoverOptions() };
        TestSite site = net.Add("alpha", fabric: new FabricOptions { Root = "unused", ContentMaxBytes = 1 << 20 });

        await site.Start(Use($"http://127.0.0.1:{web.Port}/big"));

        string left = Assert.Single(
            Directory.EnumerateFiles(site.Folders.Partial, "*", SearchOption.AllDirectories));
        Assert.Equal(SizeBytes, new FileInfo(left).Length);
        Assert.True(File.GetUnixFileMode(left).HasFlag(UnixFileMode.UserWrite));
    }

    [Fact]
    public async Task A_read_only_partial_file_is_not_written_to()
    {
        bool isBroken = true;
        await using WebHost web = await WebHost.StartAsync(async context =>
        {
            if (isBroken && HttpMethods.IsGet(context.Request.Method))
            {
                context.Response.ContentLength = SizeBytes;
                await context.Response.Body.WriteAsync(s_content.AsMemory(0, SizeBytes / 2));
                await context.Response.Body.FlushAsync();
                context.Abort();
                return;
            }

            await Serve(context, tag: "\"v1\"");
        });
        await using TestNet net = new() { Movers = new MoverOptions() };
        TestSite site = net.Add("alpha");
        await site.Start(Use($"http://127.0.0.1:{web.Port}/big"));
        string left = Assert.Single(
            Directory.EnumerateFiles(site.Folders.Partial, "*", SearchOption.AllDirectories));

        // As the store does with a file that it imports.
        string kept = Path.Combine(site.Root, "kept");
        Assert.True(FileCalls.TryLink(left, kept));
        FileCalls.SetMode(kept, FileStat.ReadOnly);
        long keptBytes = new FileInfo(kept).Length;
        isBroken = false;
        await site.Succeed(Use($"http://127.0.0.1:{web.Port}/big"));

        Assert.Equal(SizeBytes, site.Store.SizeOf(s_digest));
        Assert.Equal(keptBytes, new FileInfo(kept).Length);
    }

    [Fact]
    public async Task A_flipped_bit_is_detected_by_the_servers_digest()
    {
        await using WebHost web = await WebHost.StartAsync(context =>
        {
            context.Response.Headers["Repr-Digest"] = $"sha-256=:{Convert.ToBase64String(s_digest.ToArray())}:";
            return Serve(context, tag: "\"v1\"");
        });
        await using FaultyProxy proxy = new(web.Port);
        await using TestNet net = new() { Movers = new MoverOptions() };
        TestSite site = net.Add("alpha");
        proxy.FlipAt(SizeBytes / 2);

        await site.Succeed(Use($"http://127.0.0.1:{proxy.Port}/big"));

        Assert.Equal(1, proxy.Faults);
        Assert.Equal(SizeBytes, site.Store.SizeOf(s_digest));
    }

    [Fact]
    public async Task A_digest_in_the_reference_lets_a_peer_replace_the_server()
    {
        await using WebHost web = await WebHost.StartAsync(context => Serve(context, tag: null));
        await using TestNet net = new() { Movers = new MoverOptions() };
        string place = $"http://127.0.0.1:{web.Port}/big";
        TestSite alpha = net.Add("alpha");
        await alpha.Succeed(Use($"{place}#sha256={s_digest}"));

        await web.DisposeAsync();
        await net.Add("beta").Succeed(Use($"{place}#sha256={s_digest}"));

        Assert.Single(net.Opened);
    }

    [Fact]
    public async Task Content_that_does_not_match_the_reference_fails_the_activity()
    {
        await using WebHost web = await WebHost.StartAsync(context => Serve(context, tag: null));
        await using TestNet net = new() { Movers = new MoverOptions() };

        ActivityOutcome.Failed failed = await net.Add("alpha").Fail(
            Use($"http://127.0.0.1:{web.Port}/big#sha256={Digest.Of("other"u8)}"));

        Assert.Equal(ErrorCode.BadReference, failed.Code);
        Assert.Contains("it changed, or the campaign names another file", failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Redirects_are_followed_but_not_for_ever()
    {
        await using WebHost web = await WebHost.StartAsync(context =>
        {
            int hop = int.Parse(context.Request.Path.Value![1..]);
            if (hop == 0)
            {
                return Serve(context, tag: null);
            }

            context.Response.Redirect($"/{hop - 1}");
            return Task.CompletedTask;
        });
        await using TestNet net = new() { Movers = new MoverOptions() };
        TestSite site = net.Add("alpha");

        await site.Succeed(Use($"http://127.0.0.1:{web.Port}/5"));
        ActivityOutcome.Failed failed = await site.Fail(Use($"http://127.0.0.1:{web.Port}/6"));

        Assert.Equal(ErrorCode.BadReference, failed.Code);
    }

    [Theory]
    [InlineData(404, ErrorCode.BadReference)]
    [InlineData(403, ErrorCode.NotAllowed)]
    [InlineData(503, ErrorCode.TransferFailed)]
    public async Task The_HTTP_status_determines_the_error_code(int status, ErrorCode code)
    {
        await using WebHost web = await WebHost.StartAsync(context =>
        {
            context.Response.StatusCode = status;
            return Task.CompletedTask;
        });
        await using TestNet net = new() { Movers = new MoverOptions() };

        ActivityOutcome outcome = await net.Add("alpha").Start(Use($"http://127.0.0.1:{web.Port}/x"));

        Assert.Equal(code, outcome is ActivityOutcome.Released released ? released.Code
            : Assert.IsType<ActivityOutcome.Failed>(outcome).Code);
    }

    [Fact]
    public async Task A_server_whose_authority_is_unknown_is_refused_naming_the_remedy()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=127.0.0.1", key, HashAlgorithmName.SHA256);
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        using X509Certificate2 certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        int asked = 0;
        await using WebHost web = await WebHost.StartAsync(
            _ =>
            {
                asked++;
                return Task.CompletedTask;
            },
            certificate);
        await using TestNet net = new() { Movers = new MoverOptions() };

        ActivityOutcome outcome = await net.Add("alpha").Start(Use($"https://127.0.0.1:{web.Port}/x"));

        ActivityOutcome.Failed failed = Assert.IsType<ActivityOutcome.Failed>(outcome);
        Assert.Equal((ErrorCode.PeerRefused, 0), (failed.Code, asked));
        Assert.Contains("SSL_CERT_FILE", failed.Message, StringComparison.Ordinal);
    }

    private static RunOrder Use(string reference) => Orders.Single(Orders.Sh("use", "true").Reads(reference));

    private static Task Serve(HttpContext context, string? tag) =>
        Results.Bytes(
            s_content,
            enableRangeProcessing: tag is not null,
            entityTag: tag is null ? null : new EntityTagHeaderValue(tag)).ExecuteAsync(context);

    private static byte[] Content()
    {
        byte[] content = new byte[SizeBytes];
        new Random(8).NextBytes(content);
        return content;
    }
}
