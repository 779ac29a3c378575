using System.Buffers.Binary;
using System.IO.Compression;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Health.V1;
using Microsoft.AspNetCore.Http;
using Swarm.Agent.Control.Administration;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Peers.Enrolment;
using Swarm.Agent.Security.Administration;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Tls;
using Swarm.Agent.Security.Workers;
using Swarm.Agent.Sites;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.Protocol.Rpc;
using Xunit;
using Serving = Grpc.Health.V1.HealthCheckResponse.Types.ServingStatus;
using V1 = Swarm.Protocol.V1;

namespace Swarm.IntegrationTests.Agents;

/// <summary>
/// The gRPC server of a real agent: request validation, limits, authentication, counters, logs, reflection and health.
/// </summary>
public sealed class ControlApiTests(ControlApiTests.OneAgent shared) : IClassFixture<ControlApiTests.OneAgent>
{
    private const string Submit = "/swarm.v1.Control/Submit";
    private const string Check = "/grpc.health.v1.Health/Check";

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(60);

    // Field 15 claims almost 2 GiB.
    private static readonly byte[] s_falseLength = Frame(Convert.FromHexString("7afdffffff07"));

    private LiveAgent Agent => shared.Swarm!["alpha"];

    [RequiresTool("nats-server")]
    public async Task Every_method_checks_the_shape_of_a_request_before_parsing_it()
    {
        using HttpClient socket = OverSocket();
        using HttpClient peer = OverTls(Agent.Get<PeerIdentity>().Credentials.Context);
        using HttpClient site = OverTls(Agent.Get<PeerIdentity>().Credentials.Context);
        site.DefaultRequestHeaders.Add(SiteDialer.SiteHeader, "hpc");
        using HttpClient worker = await AsWorkerAsync();
        string[] methods = [.. Agent.Methods];

        // These streams turn away a site that is not linked before they read a message.
        (string exchange, string deliver) = ("/swarm.v1.Site/Exchange", "/swarm.v1.Site/Deliver");
        Assert.Equal(StatusCode.OK, (await PostAsync(site, exchange, s_falseLength)).StatusCode);
        Assert.Equal(StatusCode.FailedPrecondition, (await PostAsync(site, deliver, s_falseLength)).StatusCode);

        foreach (string method in methods.Except([exchange, deliver]))
        {
            HttpClient caller = method.Split('/')[1] switch
            {
                "swarm.v1.Peer" => peer,
                "swarm.v1.Site" => site,
                "swarm.worker.Link" => worker,
                _ => socket,
            };
            Status status = await PostAsync(caller, method, s_falseLength);

            Assert.True(
                status.StatusCode == StatusCode.Internal
                    && status.Detail.Contains("a length in them is wrong", StringComparison.Ordinal),
                $"{method}: {status}");
        }

        Assert.Superset(
            new[] { V1.Control.Descriptor, V1.Peer.Descriptor, V1.Site.Descriptor }
                .SelectMany(service => service.Methods.Select(method => $"/{service.FullName}/{method.Name}"))
                .Append(Check).ToHashSet(),
            methods.ToHashSet());
    }

    [RequiresTool("nats-server")]
    public async Task An_anonymous_caller_can_only_enrol_and_is_refused_before_the_request_is_read()
    {
        using HttpClient anonymous = OverTls(null);
        List<string> read = [];

        foreach (string method in Agent.Methods)
        {
            Status status = await PostAsync(anonymous, method, s_falseLength);
            if (status.StatusCode is not (StatusCode.Unauthenticated or StatusCode.PermissionDenied))
            {
                read.Add(method);
            }
        }

        Assert.Equal(["/swarm.v1.Peer/Enrol", "/swarm.v1.Peer/Hello", "/swarm.v1.Peer/Trust"], read.Order());
    }

    [RequiresTool("nats-server")]
    public async Task Over_the_port_reflection_and_health_need_a_users_certificate()
    {
        using HttpClient user = OverTls(await EnrolUserAsync());
        using HttpClient peer = OverTls(Agent.Get<PeerIdentity>().Credentials.Context);
        string[] methods =
            [Check, .. Agent.Methods.Where(method => method.Contains(".reflection.", StringComparison.Ordinal))];

        foreach (string method in methods)
        {
            Assert.Equal(StatusCode.OK, (await PostAsync(user, method, Frame([]))).StatusCode);
            Assert.Equal(StatusCode.PermissionDenied, (await PostAsync(peer, method, Frame([]))).StatusCode);
        }

        Assert.True(methods.Length > 1, "no reflection service is mapped");
    }

    [RequiresTool("nats-server")]
    public async Task Refusals_keep_their_codes_are_counted_and_leave_no_framework_log()
    {
        using HttpClient socket = OverSocket();
        using HttpClient anonymous = OverTls(null);
        using MemoryStream bomb = new();
        await using (GZipStream gzip = new(bomb, CompressionLevel.Fastest, leaveOpen: true))
        {
            await gzip.WriteAsync(new byte[2 * GuardedMethod.MaxMessageBytes]);
        }

        byte[] unknown = new V1.ShowCampaignRequest { Campaign = "none" }.ToByteArray();
        ulong before = (await Agent.StatusAsync()).RequestsRefused;
        (byte[] Body, StatusCode Expected)[] badMessages =
        [
            (Frame(new byte[GuardedMethod.MaxMessageBytes + 1]), StatusCode.ResourceExhausted),
            ([0, 255, 255, 255, 255, 1], StatusCode.ResourceExhausted),
            ([1, .. Frame(bomb.ToArray())[1..]], StatusCode.Unimplemented),
            ([7, 0, 0, 0, 0], StatusCode.Internal),
            ([0, 0, 0, 0, 9, 1], StatusCode.Internal),
            (s_falseLength, StatusCode.Internal),
        ];

        foreach ((byte[] body, StatusCode expected) in badMessages)
        {
            // One method that takes a single request, and one that takes a stream.
            (string, string)[] headers = body[0] == 1 ? [("grpc-encoding", "gzip")] : [];
            Assert.Equal(expected, (await PostAsync(socket, Submit, body, headers)).StatusCode);
            Assert.Equal(expected, (await PostAsync(socket, "/swarm.v1.Control/Put", body, headers)).StatusCode);
        }

        Status badProof =
            await PostAsync(socket, "/swarm.v1.Control/ShowCampaign", Frame(unknown), ("swarm-user-bin", "?!"));
        Status noCertificate = await PostAsync(anonymous, Submit, Frame([]));
        Status noMethod = await PostAsync(socket, "/swarm.v1.Control/Nothing", Frame([]));

        Assert.Equal(StatusCode.NotFound, badProof.StatusCode);
        Assert.Equal(StatusCode.PermissionDenied, noCertificate.StatusCode);
        Assert.Equal(StatusCode.Unimplemented, noMethod.StatusCode);
        Assert.Equal(before + (ulong)(2 * badMessages.Length) + 2, (await Agent.StatusAsync()).RequestsRefused);
        Assert.DoesNotContain(
            Agent.Log.Entries,
            entry => entry.Exception is not null || !entry.Category.StartsWith("Swarm.", StringComparison.Ordinal));
    }

    [RequiresTool("nats-server")]
    public async Task A_campaign_with_an_unknown_field_is_refused_and_not_stored()
    {
        CampaignGraph graph = Orders.Graph([], Orders.Sh("a", "true"));
        V1.SubmitRequest request = new()
        {
            // Field 99 of the campaign, set to 1.
            Campaign = ByteString.CopyFrom([.. CampaignCodec.Encode(graph).Span, 0x98, 0x06, 1]),
        };

        RpcException submit = await Assert.ThrowsAsync<RpcException>(() => Agent.SubmitAsync(request));
        RpcException plan = await Assert.ThrowsAsync<RpcException>(async () => await Agent.Client.PlanAsync(request));

        Assert.Equal("100", submit.Trailers.GetValue(WireProtocol.CodeTrailer));
        Assert.Contains("field 99 of swarm.v1.Campaign", submit.Status.Detail, StringComparison.Ordinal);
        Assert.Equal(submit.Status.Detail, plan.Status.Detail);
        Assert.Null(await Agent.QueryAsync(core => core.Queries.Find(graph.Id)));
    }

    [RequiresTool("nats-server")]
    public async Task A_client_before_the_previous_release_is_refused_with_the_remedy()
    {
        DefaultHttpContext older = new() { Request = { Headers = { ["swarm-version"] = "0.4" } } };
        DefaultHttpContext previous = new() { Request = { Headers = { ["swarm-version"] = "0.5" } } };

        Assert.Contains("Swarm 0.4, and the agent serves 0.5 and later", ClientVersions.Refuse(older)?.Detail);
        Assert.Null(ClientVersions.Refuse(previous) ?? ClientVersions.Refuse(new DefaultHttpContext()));
        Assert.Equal(60, (await Agent.StatusAsync()).Features.Distinct().Count());
    }

    [RequiresTool("nats-server")]
    public async Task A_brief_status_has_the_features_and_does_not_query_the_broker()
    {
        var (full, brief) = (await Agent.StatusAsync(), await Agent.Client.AgentStatusAsync(new() { Brief = true }));

        Assert.Equal(full.Features, brief.Features);
        Assert.Equal((full.Agent, full.Version, full.Protocol), (brief.Agent, brief.Version, brief.Protocol));
        Assert.Equal((true, false), (full.HasBrokerAheadMicros, brief.HasBrokerAheadMicros));
    }

    [RequiresTool("nats-server", "grpcurl")]
    public async Task Grpcurl_lists_describes_calls_and_checks_health()
    {
        string list = await GrpcurlAsync("list");
        string description = await GrpcurlAsync("describe", "swarm.v1.Control");
        using JsonDocument status = JsonDocument.Parse(await GrpcurlAsync("swarm.v1.Control/AgentStatus"));
        using JsonDocument health = JsonDocument.Parse(await GrpcurlAsync("grpc.health.v1.Health/Check"));

        Assert.Superset(
            new HashSet<string> { "swarm.v1.Control", "grpc.health.v1.Health" }, list.Split('\n').ToHashSet());
        Assert.Contains("rpc Submit ( .swarm.v1.SubmitRequest )", description, StringComparison.Ordinal);
        Assert.Equal("alpha", status.RootElement.GetProperty("agent").GetString());
        Assert.Equal("SERVING", health.RootElement.GetProperty("status").GetString());
    }

    [RequiresTool("nats-server")]
    public async Task Health_is_not_serving_while_the_broker_is_unreachable()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alone");
        Health.HealthClient health = new(swarm["alone"].Invoker);
        async Task<Serving> CheckAsync(string service) => (await health.CheckAsync(
            new HealthCheckRequest { Service = service }, deadline: AgentChannel.DeadlineIn(s_timeout))).Status;

        Assert.Equal([Serving.Serving, Serving.Serving], [await CheckAsync(""), await CheckAsync("swarm.v1.Control")]);

        await swarm.Broker.KillAsync();

        await Until.HoldsAsync(async () => await CheckAsync("") == Serving.NotServing, s_timeout, "it is not serving");
        Assert.Equal(Serving.NotServing, await CheckAsync("swarm.v1.Control"));
        Assert.DoesNotContain(
            swarm["alone"].Log.Entries, entry => entry.Category.Contains("Health", StringComparison.Ordinal));
    }

    private static byte[] Frame(byte[] message)
    {
        byte[] framed = [0, 0, 0, 0, 0, .. message];
        BinaryPrimitives.WriteInt32BigEndian(framed.AsSpan(1), message.Length);
        return framed;
    }

    private static async Task<Status> PostAsync(
        HttpClient http, string method, byte[] body, params (string Name, string Value)[] headers)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, method)
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(body) { Headers = { ContentType = new("application/grpc") } },
        };
        foreach ((string name, string value) in headers)
        {
            request.Headers.Add(name, value);
        }

        using HttpResponseMessage response = await http.SendAsync(request);
        HttpHeaders end = response.Headers.Contains("grpc-status") ? response.Headers : response.TrailingHeaders;
        return new Status(
            Enum.Parse<StatusCode>(end.GetValues("grpc-status").Single()),
            end.TryGetValues("grpc-message", out IEnumerable<string>? detail) ? detail.Single() : "");
    }

    private HttpClient OverSocket() => new(new SocketsHttpHandler
    {
        ConnectCallback = async (_, token) =>
        {
            Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(Agent.Options.Socket), token);
            return new NetworkStream(socket, ownsSocket: true);
        },
    })
    {
        BaseAddress = new Uri("http://localhost"),
        Timeout = s_timeout,
    };

    private HttpClient OverTls(SslStreamCertificateContext? certificate) => new(new SocketsHttpHandler
    {
        UseProxy = false,
        SslOptions =
        {
            ClientCertificateContext = certificate,
            RemoteCertificateValidationCallback = ServerCertificateValidator.PinFirst().Accepts,
        },
    })
    {
        BaseAddress = new Uri($"https://127.0.0.1:{Agent.Options.Port}"),
        Timeout = s_timeout,
    };

    private async Task<HttpClient> AsWorkerAsync()
    {
        V1.WorkerTokenReply reply =
            await Agent.Client.WorkerTokenAsync(new V1.WorkerTokenRequest { ValidMicros = 3_600_000_000 });
        string file = Path.Combine(Agent.Options.State, reply.Id);
        await File.WriteAllTextAsync(file, reply.Token);
        File.SetUnixFileMode(file, UnixFileMode.UserRead);
        return new(new SocketsHttpHandler { UseProxy = false, SslOptions = WorkerToken.Read(file).ClientOptions() })
        {
            BaseAddress = new Uri($"https://127.0.0.1:{Agent.Options.Port}"),
            DefaultRequestHeaders = { Host = WorkerToken.ServerName },
            Timeout = s_timeout,
        };
    }

    private async Task<SslStreamCertificateContext> EnrolUserAsync()
    {
        using CancellationTokenSource limit = new(s_timeout);
        string token = await EnrolmentAdmin
            .OfAuthority(AuthorityFolder.OfAgent(Agent.Options.State), TimeProvider.System)
            .NewTokenAsync(
                new TokenRequest(PrincipalKind.User, "ann", s_timeout, TimeSpan.FromDays(1), Agent.Options.Endpoint),
                limit.Token);
        string home = Path.Combine(Agent.Options.State, "ann");
        await HostEnrolment.JoinAsync(new HostEnrolmentRequest(token, "ann", home), TimeProvider.System, limit.Token);
        IdentityFolder folder = IdentityFolder.OfUser(home);
        X509Certificate2Collection chain = [];
        chain.ImportFromPemFile(folder.CertificateFile);
        return SslStreamCertificateContext.Create(
            X509Certificate2.CreateFromPemFile(folder.CertificateFile, folder.KeyFile), chain, offline: true);
    }

    private async Task<string> GrpcurlAsync(params string[] arguments)
    {
        string address = $"unix://{Agent.Options.Socket}";
        await using ChildProgram grpcurl = ChildProgram.Start(
            [RequiresToolAttribute.Find("grpcurl") ?? "grpcurl", "-plaintext", address, .. arguments], []);
        return (await grpcurl.WaitAsync(s_timeout)).AssertSuccess().Output;
    }

    /// <summary>One agent for the whole class.</summary>
    public sealed class OneAgent : IAsyncLifetime
    {
        internal LiveSwarm? Swarm { get; private set; }

        public async ValueTask InitializeAsync() =>
            Swarm =
                RequiresToolAttribute.GetSkipReason("nats-server") is null ? await LiveSwarm.StartAsync("alpha") : null;

        public async ValueTask DisposeAsync() => await (Swarm?.DisposeAsync() ?? ValueTask.CompletedTask);
    }
}
