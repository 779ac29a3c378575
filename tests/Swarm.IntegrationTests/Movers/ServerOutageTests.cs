using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Http;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Transfers;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Movers;

/// <summary>A busy server is awaited for days, one that has never answered for minutes, and a refusal never.</summary>
[Trait("Tier", "Full")]
public sealed class ServerOutageTests : TestWithPrograms
{
    private const int Down = 0;
    private const int HangsUp = 1;

    [Theory]
    [InlineData("s3", "s3://bucket/x")]
    [InlineData("globus", $"globus://{GlobusSimulator.Remote}/x")]
    public Task A_store_is_awaited(string name, string reference) =>
        CheckWebAsync(port => OutageOfAsync(() => MoverAt(name, port).ListAsync(reference)));

    [RequiresTool("skopeo", "podman", "runc")]
    public Task A_registry_is_awaited() => CheckWebAsync(async port =>
    {
        using TempFolder folder = new();
        await using TestNet net = new();
        ExecutionOptions options = PrivatePodman.OptionsIn(folder) with
        {
            OnlyListedRegistries = true,
            Registries = [new() { Prefix = $"127.0.0.1:{port}", Insecure = true }],
        };
        ActivitySpec use = Orders.Spec("shell", ["true"], "x", ("environment.image", $"docker://127.0.0.1:{port}/a:1"));
        return (await net.Add("alpha", options).Fail(Orders.Single(use))).Outage;
    });

    [RequiresTool("micromamba")]
    public Task A_conda_channel_is_awaited_by_all_who_share_the_build() => CheckWebAsync(async port =>
    {
        await using TestNet net = new();
        TestSite site = net.Add("alpha", new() { Conda = new() { Channels = [$"http://127.0.0.1:{port}/c"] } });
        ActivitySpec use = Orders.Spec("shell", ["true"], "x", ("environment.conda", "beam"));
        ActivityOutcome.Failed[] both =
            await Task.WhenAll(site.Fail(Orders.Single(use)), site.Fail(Orders.Single(use)));
        return Assert.Single(both.Select(one => one.Outage).Distinct());
    });

    [Theory]
    [InlineData(null, false)]
    [InlineData("", false)]
    [InlineData("421 Too many users\r\n", true)]
    [InlineData("530 Too many users\r\n", true)]
    [InlineData("530 Not for you\r\n", null)]
    public async Task An_ftp_server_is_awaited(string? greeting, bool? isConfirmed)
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        using CancellationTokenSource stop = new();
        listener.Start();
        int port = greeting is null ? LoopbackPort.Reserve() : ((IPEndPoint)listener.LocalEndpoint).Port;
        Task serving = ServeAsync();

        // The client notices a closed connection only by the stall timeout.
        MoverTools tools = new(_runner, TimeSpan.FromSeconds(greeting is "" ? 1 : 30), TimeProvider.System);
        IDataMover mover = BuiltInMovers.All(new MoverOptions(), tools).Single(one => one.Name == "ftp");

        Outage? outage = await OutageOfAsync(() => mover.ListAsync($"ftp://127.0.0.1:{port}/x"));

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => serving);
        Assert.Equal(isConfirmed, outage?.IsConfirmed);

        async Task ServeAsync()
        {
            while (true)
            {
                using Socket socket = await listener.AcceptSocketAsync(stop.Token);
                await socket.SendAsync(Encoding.ASCII.GetBytes(greeting!), stop.Token);
            }
        }
    }

    [Fact]
    public async Task An_upload_uses_a_renewed_session_token_and_keeps_its_parts_while_it_waits_for_one()
    {
        string token = Moves.Private(_files.Write("token", "first"));
        List<string> requests = [];
        await using WebHost host = await WebHost.StartAsync(async http =>
        {
            await http.Request.Body.CopyToAsync(Stream.Null);
            HttpRequest request = http.Request;
            requests.Add($"{request.Method}{request.Query["partNumber"]} {request.Headers["x-amz-security-token"]}");
            await (requests.Count == 1 ? File.WriteAllTextAsync(token, "second") : Task.CompletedTask);
            bool isExpired = requests[^1] == "PUT2 second";
            (http.Response.StatusCode, http.Response.Headers.ETag) = (isExpired ? 400 : 200, "a-1");
            await http.Response.WriteAsync(isExpired
                ? "<Error><Code>ExpiredToken</Code></Error>" : "<R><UploadId>u</UploadId><ETag>a-1</ETag></R>");
        });
        IDataMover mover = MoverAt("s3", host.Port, token);
        RemoteFile file = new("", 6 << 20) { Digest = Digest.Of([1]) };
        MoveRequest move = Moves.Of("s3://bucket/x", _files.Write("x", new string('x', 6 << 20)), file);

        Assert.True((await OutageOfAsync(() => mover.SendAsync(move)))?.IsConfirmed);
        await File.WriteAllTextAsync(token, "third");
        await mover.SendAsync(move);

        Assert.Equal(["POST first", "PUT1 second", "PUT2 second", "PUT2 third", "POST third"], requests.Distinct());
    }

    private static async Task CheckWebAsync(Func<int, Task<Outage?>> call)
    {
        int[] answers = [Down, HangsUp, 503, 403];
        bool?[] confirmed = await Task.WhenAll(answers.Select(async status =>
        {
            await using WebHost host = await WebHost.StartAsync(http =>
            {
                if (status == HangsUp)
                {
                    http.Abort();
                }

                http.Response.StatusCode = Math.Max(status, 200);
                return Task.CompletedTask;
            });
            return (await call(status == Down ? LoopbackPort.Reserve() : host.Port))?.IsConfirmed;
        }));

        Assert.Equal([false, false, true, null], confirmed);
    }

    private async Task<Outage?> OutageOfAsync(Func<Task> call)
    {
        KnownServers servers = new(new AgentFolders(_files.Path), TimeProvider.System);
        return (await Assert.ThrowsAsync<SwarmException>(() => servers.CallAsync("server", call))).Outage;
    }

    private IDataMover MoverAt(string name, int port, string? token = null)
    {
        MetadataTrap.Check();
        (string url, string secret) = ($"http://127.0.0.1:{port}", Moves.Private(_files.Write($"secret{port}", "s")));
        S3Options store = new() { Endpoint = url, Owners = ["*"], AccessKeyId = "k", SecretKeyFile = secret };
        MoverOptions options = new()
        {
            Globus = new() { ClientId = "c", SecretFile = secret, Collection = "c", AuthUrl = url, TransferUrl = url },
            S3 = [store with { SessionTokenFile = token, PartBytes = 5 << 20 }],
        };
        return Moves.Mover(name, options, new SkippingTime()).ForOwner(new("ann", []));
    }
}
