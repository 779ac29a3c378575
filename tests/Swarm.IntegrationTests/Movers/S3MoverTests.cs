using System.Reflection;
using System.Runtime.Loader;
using Amazon.Runtime;
using Amazon.S3;
using Microsoft.AspNetCore.Http;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Movers;

/// <summary>The S3 mover against SeaweedFS, and against a stand-in for what that cannot be made to do.</summary>
public sealed class S3MoverTests : TestWithPrograms
{
    private const int PartBytes = 5 << 20;

    public S3MoverTests() => MetadataTrap.Check();

    // One server for all steps: it takes seconds to start.
    [RequiresTool("weed")]
    [Trait("Tier", "Full")]
    public async Task Objects_and_prefixes_go_to_a_real_server_and_come_back()
    {
        int port = LoopbackPort.Reserve();
        using WeedPorts ports = new();
        await using ToolDaemon weed = await StartWeedAsync(port, ports);
        using AmazonS3Client client = new(
            new BasicAWSCredentials("key", "s3cret"),
            new AmazonS3Config
            {
                ServiceURL = $"http://127.0.0.1:{port}",
                ForcePathStyle = true,
                AuthenticationRegion = "us-east-1",
            });
        await client.PutBucketAsync("data");
        byte[] big = new byte[(2 * PartBytes) + 7];
        new Random(3).NextBytes(big);
        _files.Write("out/a b+é?.txt", "one");
        _files.Write("out/empty", "");
        _files.Write("out/deep/big", "");
        await File.WriteAllBytesAsync(_files.Below("out/deep/big"), big);
        IDataMover mover = MoverAt(port);
        await mover.SendAsync(Moves.Of(
            "s3://data/set", _files.Below("out"), new("a b+é?.txt", -1), new("empty", -1), new("deep/big", -1)));

        // A download that is cut continues by a range.
        await using FaultyProxy proxy = new(port);
        await using TestNet net = TestNet.Create(OptionsAt(proxy.Port));
        TestSite site = net.Add("alpha");
        await site.Succeed(Orders.Single(Orders.Sh("make", "touch set2", "s3://data/set2")).By("ann"));
        proxy.CutAfter(big.Length * 6 / 10);
        await site.Succeed(Use("s3://data/set/deep/big", "true").By("ann"));
        Assert.Equal((1, big.Length), (proxy.Faults, site.Store.SizeOf(Digest.Of(big))));
        Assert.InRange(proxy.Passed, big.Length, big.Length * 15L / 10);
        await site.Succeed(Use("s3://data/set", $"diff -r set '{_files.Below("out")}'").By("ann"));
        await site.Succeed(Use("s3://data/set2", "test -f set2").By("ann"));

        Assert.Equal(ErrorCode.NotAllowed, (await site.Fail(Use("s3://data/set", "true").By("bob"))).Code);
        Assert.Equal(ErrorCode.NotAllowed, (await site.Fail(Use("s3://data2/set", "true").By("ann"))).Code);
        Assert.Equal(ErrorCode.BadReference, (await site.Fail(Use("s3://data/none", "true").By("ann"))).Code);

        // An object that no campaign has sent is kept.
        ActivityOutcome over = await site.Start(
            Orders.Single(Orders.Sh("make", "echo 1 > empty", "s3://data/set/empty")).By("ann"));
        RemoteFile kept = Assert.Single(await mover.ListAsync("s3://data/set/.swarm-old/"));
        Assert.Contains(kept.Path, Assert.IsType<ActivityOutcome.Succeeded>(over).Warning);

        // A listing has more than one page.
        Directory.CreateDirectory(_files.Below("many"));
        RemoteFile[] many = [.. Enumerable.Range(0, 1003).Select(i => new RemoteFile($"{i}", -1))];
        Array.ForEach(many, file => _files.Write($"many/{file.Path}", ""));
        await mover.SendAsync(Moves.Of("s3://data/many", _files.Below("many"), many));
        Assert.Equal(many.Length, (await mover.ListAsync("s3://data/many")).DistinctBy(file => file.Path).Count());

        // A URL that is signed for GET.
        string signed = await client.GetPreSignedURLAsync(new()
        {
            BucketName = "data",
            Key = "set/deep/big",
            Protocol = Amazon.S3.Protocol.HTTP,
            Expires = TimeProvider.System.GetUtcNow().UtcDateTime.AddHours(1),
        });
        await site.Succeed(Use(signed, $"cmp big '{_files.Below("out/deep/big")}'"));

        _files.Write("secret", "wrong");
        SwarmException denied = await Assert.ThrowsAsync<SwarmException>(() => mover.ListAsync("s3://data/set"));
        Assert.Equal(ErrorCode.NotAllowed, denied.Code);
        MetadataTrap.Check();
    }

    [Fact]
    public async Task An_interrupted_upload_resumes_with_its_next_part()
    {
        List<string> stored = [];
        bool isDown = true;
        await using WebHost web = await WebHost.StartAsync(async context =>
        {
            await context.Request.Body.CopyToAsync(Stream.Null);
            string part = context.Request.Query["partNumber"].ToString();
            if (part == "2" && isDown)
            {
                context.Response.StatusCode = 501;
                return;
            }

            stored.Add(part.Length > 0 ? part : context.Request.Query.ContainsKey("uploads") ? "begin" : "complete");
            context.Response.Headers.ETag = "\"tag-1\"";
            await context.Response.WriteAsync(
                part.Length > 0 ? "" : "<Result><UploadId>u</UploadId><ETag>tag-1</ETag></Result>");
        });
        await File.WriteAllBytesAsync(_files.Below("big"), new byte[PartBytes + 1]);
        IDataMover mover = MoverAt(web.Port);
        MoveRequest move =
            Moves.Of("s3://data/big", _files.Below("big"), new RemoteFile("", -1) { Digest = Digest.Of("big"u8) });

        await Assert.ThrowsAsync<SwarmException>(() => mover.SendAsync(move));
        isDown = false;
        await mover.SendAsync(move);

        Assert.Equal(["begin", "1", "2", "complete"], stored);
    }

    [Fact]
    public async Task A_mover_of_the_site_replaces_the_built_in_one()
    {
        string program = _files.Write("buckets", "#!/bin/sh\necho '{\"schemes\":[\"s3\"]}'\n", executable: true);

        IReadOnlyList<IDataMover> movers = await OfferedMovers.OfAsync(
            OptionsAt(1) with { Programs = [program] },
            new MoverTools(_runner, SkippingTime.Stall, TimeProvider.System),
            CancellationToken.None);

        Assert.Equal("buckets", Assert.Single(movers, mover => mover.Schemes.Contains("s3")).Name);
    }

    [Fact]
    public void Creating_and_checking_the_movers_loads_no_aws_assembly()
    {
        RecordingContext context = new();
        Assembly plugins = context.LoadFromAssemblyPath(typeof(IDataMover).Assembly.Location);
        Type TypeOf(Type ours) => plugins.GetType(ours.FullName!)!;
        object?[] arguments =
        [
            Activator.CreateInstance(TypeOf(typeof(MoverOptions))),
            Activator.CreateInstance(TypeOf(typeof(MoverTools)), null, TimeSpan.Zero, TimeProvider.System),
        ];

        object all = TypeOf(typeof(BuiltInMovers)).GetMethod("All")!.Invoke(null, arguments)!;
        object s3 = ((IEnumerable<object>)all).ElementAt(5);
        TypeOf(typeof(IDataMover)).GetMethod("ReportAsync")!.Invoke(s3, [CancellationToken.None]);

        Assert.Equal("S3Mover", s3.GetType().Name);
        Assert.Contains("Swarm.Model", context.Asked, StringComparison.Ordinal);
        Assert.DoesNotContain("AWSSDK", context.Asked, StringComparison.Ordinal);
    }

    private static RunOrder Use(string reference, string line) =>
        Orders.Single(Orders.Sh("use", line).Reads(reference));

    private IDataMover MoverAt(int port) =>
        Moves.Mover("s3", OptionsAt(port), TimeProvider.System).ForOwner(new("ann", []));

    private MoverOptions OptionsAt(int port) => new()
    {
        S3 =
        [
            new S3Options
            {
                Endpoint = $"http://127.0.0.1:{port}",
                Prefix = "s3://data",
                Owners = ["ann"],
                AccessKeyId = "key",
                SecretKeyFile = Moves.Private(_files.Write("secret", "s3cret\n")),
                PartBytes = PartBytes,
            },
        ],
    };

    private Task<ToolDaemon> StartWeedAsync(int port, WeedPorts ports)
    {
        string identities = _files.Write(
            "weed/s3.json",
            """
            {"identities":[{"name":"test","credentials":[{"accessKey":"key","secretKey":"s3cret"}],
              "actions":["Admin","Read","Write","List"]}]}
            """);
        return ToolDaemon.StartAsync(
            "weed",
            port,
            [
                "-logtostderr=false", $"-logdir={_files.Below("weed")}", "-stderrthreshold=FATAL",
                "server", $"-dir={_files.Below("weed")}", "-ip=127.0.0.1", "-ip.bind=127.0.0.1",
                "-master.telemetry=false", "-master.volumeSizeLimitMB=64", "-master.peers=none", "-volume.max=20",
                "-volume.minFreeSpace=0", "-s3", $"-s3.port={port}", $"-s3.config={identities}", "-s3.port.iceberg=0",
                $"-s3.localSocket={_files.Below("s3.sock")}", $"-filer.localSocket={_files.Below("filer.sock")}",
                .. ports.Arguments,
            ]);
    }

    /// <summary>The server's internal ports. For each gRPC port it leaves a socket file, which is removed.</summary>
    private sealed class WeedPorts : IDisposable
    {
        private static readonly string[] s_services = ["master", "volume", "filer", "s3"];

        private readonly Dictionary<string, int> _grpc =
            s_services.ToDictionary(one => one, _ => LoopbackPort.Reserve());

        internal IEnumerable<string> Arguments => _grpc.Select(one => $"-{one.Key}.port.grpc={one.Value}")
            .Concat(s_services.Where(one => one != "s3").Select(one => $"-{one}.port={LoopbackPort.Reserve()}"));

        public void Dispose()
        {
            foreach ((string service, int port) in _grpc)
            {
                File.Delete($"/tmp/seaweedfs-{service}-grpc-{port}.sock");
            }
        }
    }

    private sealed class RecordingContext : AssemblyLoadContext
    {
        internal string Asked { get; private set; } = "";

        protected override Assembly? Load(AssemblyName assemblyName)
        {
            Asked += $" {assemblyName.Name}";
            return null;
        }
    }
}
