using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Movers;

/// <summary>The S3 mover against stand-ins for what AWS and some gateways answer.</summary>
public sealed class S3GatewayTests : TestWithPrograms
{
    private const string Md5OfAbc = "900150983cd24fb0d6963f7d28e17f72";

    public S3GatewayTests() => MetadataTrap.Check();

    [Theory]
    [InlineData(Md5OfAbc, "abc", "abc")]
    [InlineData(Md5OfAbc, "abX abc", "abc")]
    [InlineData(Md5OfAbc, "abX aXc", "")]
    [InlineData("0123456789abcdef0123456789abcdef", "abc abc", "abc")]
    [InlineData("0x8DC5A3B1C2D3E4F", "abc", "abc")]
    public async Task Any_entity_tag_works_and_an_md5_still_detects_damage(string tag, string bodies, string kept)
    {
        Queue<string> left = new(bodies.Split(' '));
        await using WebHost web = await WebHost.StartAsync(context => Serve(context, left.Dequeue(), tag));

        Exception? failure = await Record.ExceptionAsync(() => MoverAt(web).FetchAsync(
            Moves.Of("s3://data/x", _files.Below("x"), new RemoteFile("", 3) { Version = $"\"{tag}\"" })));

        Assert.Equal(kept, await File.ReadAllTextAsync(_files.Below("x")));
        Assert.Equal(kept.Length == 0 ? ErrorCode.ChecksumMismatch : null, ((SwarmException?)failure)?.Code);
        Assert.Empty(left);
    }

    [Fact]
    public async Task An_object_with_children_is_skipped_only_if_it_is_empty()
    {
        int size = 0;
        await using WebHost web = await WebHost.StartAsync(
            context => List(context, ("set/a", size), ("set/a/b/f", 1), ("set/empty", 0)));

        Assert.Equal(["a/b/f", "empty"], (await MoverAt(web).ListAsync("s3://data/set/")).Select(file => file.Path));
        size = 1;
        SwarmException both = await Assert.ThrowsAsync<SwarmException>(() => MoverAt(web).ListAsync("s3://data/set/"));
        Assert.Equal(ErrorCode.BadReference, both.Code);
    }

    [Fact]
    public async Task A_pegasus_url_goes_only_to_the_endpoint_that_it_names()
    {
        List<string> requests = [];
        await using WebHost web = await WebHost.StartAsync(context =>
        {
            requests.Add($"{context.Request.Path} {context.Request.Headers.Authorization}");
            return Serve(context, "abc", Md5OfAbc);
        });
        string file = Moves.Private(_files.Write(
            "credentials.conf",
            $"[campus]\r\nendpoint = http://127.0.0.1:{web.Port}/\r\n[me@campus]\r\naccess_key: mine\r\nsecret_key=s"));
        MoverOptions options = new() { S3 = [new() { Owners = ["ann"], PegasusCredentialsFile = file }] };
        IDataMover mover = Moves.Mover("s3", options, TimeProvider.System);
        Task Fetch(IDataMover with, string owner, string url) =>
            with.ForOwner(new(owner, [])).FetchAsync(Moves.Of(url, _files.Below("x"), new RemoteFile("", 3)));

        await Fetch(mover, "ann", "s3://me@campus/data/x");
        await Assert.ThrowsAsync<SwarmException>(() => Fetch(mover, "bob", "s3://me@campus/data/x"));
        await Assert.ThrowsAsync<SwarmException>(() => Fetch(mover, "ann", "s3://me@other/data/x"));
        await Assert.ThrowsAsync<SwarmException>(() => Fetch(mover, "ann", "s3://data/x"));
        await Assert.ThrowsAsync<SwarmException>(() => Fetch(MoverAt(web), "ann", "s3://me@campus/data/x"));

        Assert.StartsWith("/data/x AWS4-HMAC-SHA256 Credential=mine/", Assert.Single(requests));
    }

    [Fact]
    public async Task The_requester_pays_only_if_the_operator_agrees()
    {
        await using WebHost web = await WebHost.StartAsync(context =>
            context.Request.Headers["x-amz-request-payer"] != "requester" ? Refuse(context, 403, "AccessDenied")
            : context.Request.Query.ContainsKey("prefix") ? List(context, ("set/x", 3))
            : Serve(context, "abc", Md5OfAbc));
        IDataMover paying = MoverAt(web, pays: true);

        Assert.Single(await paying.ListAsync("s3://data/set/"));
        await paying.FetchAsync(Moves.Of("s3://data/x", _files.Below("x"), [.. await paying.ListAsync("s3://data/x")]));

        Assert.Equal("abc", await File.ReadAllTextAsync(_files.Below("x")));
        SwarmException denied = await Assert.ThrowsAsync<SwarmException>(() => MoverAt(web).ListAsync("s3://data/x"));
        Assert.Contains("requesterPays", denied.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("x", 400, "AuthorizationHeaderMalformed", "region 'us-east-1'")]
    [InlineData("x/", 400, "AuthorizationHeaderMalformed", "region 'us-east-1'")]
    [InlineData("x/", 403, "InvalidObjectState", "restore it")]
    public async Task A_lasting_refusal_fails_with_its_remedy(string key, int status, string code, string remedy)
    {
        await using WebHost web = await WebHost.StartAsync(context => Refuse(context, status, code));

        SwarmException failure =
            await Assert.ThrowsAsync<SwarmException>(() => MoverAt(web).ListAsync($"s3://data/{key}"));

        Assert.Contains(remedy, failure.Message, StringComparison.Ordinal);
        Assert.Equal(ErrorCode.BadReference, failure.Code);
    }

    private static Task Serve(HttpContext context, string text, string tag) => Results.Bytes(
        Encoding.UTF8.GetBytes(text), enableRangeProcessing: true, entityTag: new EntityTagHeaderValue($"\"{tag}\""))
        .ExecuteAsync(context);

    private static Task Refuse(HttpContext context, int status, string code) =>
        Results.Text($"<Error><Code>{code}</Code></Error>", "text/xml", statusCode: status).ExecuteAsync(context);

    private static Task List(HttpContext context, params (string Key, int Size)[] all) => context.Response.WriteAsync(
        "<ListBucketResult><IsTruncated>false</IsTruncated>"
        + string.Concat(all.Select(one => $"<Contents><Key>{one.Key}</Key><Size>{one.Size}</Size></Contents>"))
        + "</ListBucketResult>");

    private IDataMover MoverAt(WebHost web, bool pays = false)
    {
        S3Options store = new()
        {
            Endpoint = $"http://127.0.0.1:{web.Port}",
            Owners = ["ann"],
            AccessKeyId = "key",
            SecretKeyFile = Moves.Private(_files.Write("secret", "s3cret")),
            RequesterPays = pays,
        };
        return Moves.Mover("s3", new MoverOptions { S3 = [store] }, TimeProvider.System).ForOwner(new("ann", []));
    }
}
