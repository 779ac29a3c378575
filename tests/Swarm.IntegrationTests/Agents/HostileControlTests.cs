using System.Buffers.Binary;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using Google.Protobuf;
using Grpc.Core;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Protocol;
using Xunit;
using V1 = Swarm.Protocol.V1;

namespace Swarm.IntegrationTests.Agents;

/// <summary>
/// Fuzzes the control socket, whose input is as untrusted as the port's. <c>SWARM_FUZZ=SEEDS</c> runs more seeds.
/// </summary>
public sealed class HostileControlTests
{
    private const int RequestsPerSeed = 1_000;
    private const int AtOnce = 50;
    private const int PrefixBytes = 5;

    // Regression corpus: requests that must be refused as invalid, with the expected reasons.
    private static readonly (string Method, string Hex, string Reason)[] s_corpus =
    [
        // Field 2 of a submission is a digest. It claims almost 2 GiB, and so does an unknown field in it.
        ("Submit", "12fdffffff077ab0ffffff07", "a length in them is wrong"),
        ("Submit", "12050a03616263", "a digest has 3 bytes, not 32"),
        ("Submit", "0a110a01631201631a090a016d12046e6f6f702200", "a proof has one to three certificates"),
    ];

    [RequiresTool("nats-server")]
    public async Task Each_request_in_the_corpus_is_refused_with_its_reason()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        await RunOneAsync(swarm["alpha"], "known");
        using HttpMessageInvoker http = Connect(swarm["alpha"]);

        foreach ((string method, string hex, string reason) in s_corpus)
        {
            (_, string detail) = await PostAsync(http, method, Convert.FromHexString(hex));
            Assert.Contains(reason, detail, StringComparison.Ordinal);
        }
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Every_mutated_request_is_answered_or_refused_and_the_agent_survives()
    {
        foreach (int seed in Enumerable.Range(0, MessageMutator.Seeds))
        {
            await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
            await RunOneAsync(swarm["alpha"], "known");
            using HttpMessageInvoker http = Connect(swarm["alpha"]);
            Random random = new(seed);
            List<(string Request, StatusCode Status, string Words)> answers = [];
            foreach (int[] numbers in Enumerable.Range(0, RequestsPerSeed).Chunk(AtOnce))
            {
                answers.AddRange(await Task.WhenAll(numbers.Select(async number =>
                {
                    (string method, IMessage good) = random.GetItems(Requests(number, random), 1)[0];
                    byte[] bad = good is V1.SubmitRequest && random.Next(2) == 0
                        ? good.ToByteArray()
                        : MessageMutator.Mutate(good.ToByteArray(), good.Descriptor.Parser, random);
                    (StatusCode status, string detail) = await PostAsync(http, method, bad);
                    return ($"{method} {Convert.ToHexStringLower(bad)}", status, detail);
                })));
            }

            string[] faults = [.. from one in answers where IsFault(one.Words) select $"{one.Request}: {one.Words}"];
            Assert.True(faults.Length == 0, $"seed {seed}:\n{string.Join('\n', faults.Distinct().Order())}");
            Assert.InRange(answers.Count(one => one.Status == StatusCode.OK), 1, RequestsPerSeed - 1);
            await RunOneAsync(swarm["alpha"], "after");
        }
    }

    private static bool IsFault(string detail) => detail.Contains("The server failed", StringComparison.Ordinal);

    // Covers every method except those that stop, drain or retire. The campaign is mutated separately and starts no
    // programs.
    private static (string, IMessage)[] Requests(int number, Random random)
    {
        V1.OwnerProof proof = new() { Certificates = { Noise(40) }, Signature = Noise(64) };
        V1.SignedOrder order = new() { Proof = proof, AtMicros = 1 };
        ActivitySpec noop = new()
        {
            Name = "n",
            Plugin = "noop",
            TimeLimit = TimeSpan.FromMinutes(1),
            Resources = new Resources(100, 1 << 20),
        };
        CampaignGraph graph = CampaignGraph.Create(
            CampaignId.Parse($"c{number}"), "c", [noop, noop with { Name = "m", Outputs = [DataRef.Parse("x")] }], []);
        V1.SubmitRequest submit = new()
        {
            Campaign = ByteString.CopyFrom(
                MessageMutator.Mutate(CampaignCodec.Encode(graph).ToArray(), V1.Campaign.Parser, random)),
            Proof = proof,
        };
        V1.ActivityRequest activity = new() { Campaign = "known", Activity = "a" };
        return
        [
            ("Put", new V1.PutChunk { Content = Noise(8) }), ("Submit", submit), ("Submit", submit), ("Plan", submit),
            ("ListCampaigns", new V1.ListCampaignsRequest { Limit = 5 }),
            ("ShowCampaign", new V1.ShowCampaignRequest { Campaign = "known", Skip = 1, Limit = 5 }),
            ("WatchCampaign", new V1.WatchCampaignRequest { Campaign = "known", After = 1 }),
            ("CancelCampaign", new V1.CancelCampaignRequest { Campaign = "last", Reason = "so", Order = order }),
            ("RetryCampaign", new V1.RetryCampaignRequest { Campaign = "known", Activities = { "a" }, Order = order }),
            ("ShowActivity", activity), ("ExplainActivity", activity),
            ("ActivityLogs", new V1.LogsRequest { Campaign = "known", Activity = "a", Attempt = 1, TailLines = 2 }),
            ("Fetch", new V1.FetchRequest { Reference = "known/a", Offset = 1 }),
            ("FetchBatch", new V1.FetchBatchRequest { Digests = { ModelCodec.Encode(Digest.Of("made\n"u8)) } }),
            ("Locate", new V1.LocateRequest { Reference = "alpha://campaigns/known/a/x" }),
            ("FindMissingResults", new V1.MissingResultsRequest { Campaign = "known", Activities = { "a" } }),
            ("Transfers", new V1.TransfersRequest { Campaign = "known" }),
            ("ListAgents", new V1.ListAgentsRequest { All = true }),
            ("ShowOverlay", new V1.ShowOverlayRequest { Picture = true }),
            ("Evict", new V1.EvictRequest { Agent = "nobody", Reason = "so", Order = order }),
            ("Pardon", new V1.PardonRequest { Agent = "nobody", Order = order }),
            ("AddTrigger", new V1.AddTriggerRequest { Definition = Noise(40), Order = order }),
            ("OrderSite", new V1.OrderSiteRequest { SiteOrder = Noise(40), Order = order }),
            ("OrderTrigger", new V1.OrderTriggerRequest { Name = "none", Action = V1.TriggerOrder.Pause }),
            ("SetPolicy", new V1.SetPolicyRequest
            {
                Settings = new V1.PolicySettings { Name = "llm", Weights = { 1, 2, 3, 4, 5 }, Adviser = "nobody" },
                Order = order,
            }),
            ("ListFinished", new V1.ListFinishedRequest { Name = "a*", MinAgeMicros = 1 }),
            ("PinCampaign", new V1.PinCampaignRequest { Campaign = "last", Pinned = true, Order = order }),
            ("Copies", new V1.CopiesRequest { Count = 1, Order = order }),
            ("ListPlugins", new V1.ListPluginsRequest { Name = "noop" }),
        ];

        ByteString Noise(int length) => ByteString.CopyFrom(random.GetItems<byte>([0, 1, 48, 130, 255], length));
    }

    private static async Task RunOneAsync(LiveAgent agent, string id)
    {
        ActivitySpec spec = Orders.Sh("a", "echo said; echo made > x") with { Outputs = [DataRef.Parse("x")] };
        CampaignGraph graph = CampaignGraph.Create(CampaignId.Parse(id), id, [spec], []);
        Assert.Equal(ActivityState.Completed, (await agent.RunAsync(graph)).State);
    }

    private static HttpMessageInvoker Connect(LiveAgent agent) => new(new SocketsHttpHandler
    {
        ConnectCallback = async (_, token) =>
        {
            Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(agent.Options.Socket), token);
            return new NetworkStream(socket, ownsSocket: true);
        },
    });

    private static async Task<(StatusCode Status, string Words)> PostAsync(
        HttpMessageInvoker http, string method, byte[] message)
    {
        byte[] framed = [.. new byte[PrefixBytes], .. message];
        BinaryPrimitives.WriteInt32BigEndian(framed.AsSpan(1), message.Length);
        using HttpRequestMessage request = new(HttpMethod.Post, $"http://localhost/swarm.v1.Control/{method}")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(framed) { Headers = { ContentType = new("application/grpc") } },
        };
        if (method == "WatchCampaign")
        {
            // Without a name it watches the last campaign, which is mutated and may never end.
            request.Headers.Add("grpc-timeout", "2S");
        }

        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(60));
        try
        {
            using HttpResponseMessage response = await http.SendAsync(request, limit.Token);
            await response.Content.ReadAsByteArrayAsync(limit.Token);
            HttpHeaders headers =
                response.Headers.Contains("grpc-status") ? response.Headers : response.TrailingHeaders;
            return (
                Enum.Parse<StatusCode>(headers.GetValues("grpc-status").Single()),
                headers.TryGetValues("grpc-message", out IEnumerable<string>? detail) ? detail.Single() : "");
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException($"no answer to {method} {Convert.ToHexStringLower(message)}");
        }
    }
}
