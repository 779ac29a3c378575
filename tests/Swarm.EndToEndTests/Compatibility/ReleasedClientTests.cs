using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Xunit;

namespace Swarm.EndToEndTests.Compatibility;

/// <summary>Programs written against the release: the requests of its SDK, and scripts that read JSON output.</summary>
public sealed class ReleasedClientTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private const string Workflow =
        """
        {
          "name": "two", "schemaVersion": "1.5",
          "workflow": {
            "specification": {
              "tasks": [
                { "id": "a", "name": "a", "parents": [], "children": ["b"], "outputFiles": ["f"] },
                { "id": "b", "name": "b", "parents": ["a"], "children": [], "inputFiles": ["f"] }
              ],
              "files": [{ "id": "f", "sizeInBytes": 10 }]
            },
            "execution": {
              "makespanInSeconds": 1, "executedAt": "2026-01-01T00:00:00Z",
              "tasks": [{ "id": "a", "runtimeInSeconds": 0.01 }, { "id": "b", "runtimeInSeconds": 0.01 }]
            }
          }
        }
        """;

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task The_released_requests_are_answered_and_the_commands_keep_their_json_fields()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "alpha", "beta");
        string canceled = (await swarm.TryDispatchAsync("alpha", "canceled", "canceled", "--bash", "s", "sleep 600"))
            .AssertSuccess().Output.Trim();

        using (HttpClient client = ClientOf(swarm.Home.SocketOf("alpha")))
        {
            foreach (ReleasedFixture.Call call in ReleasedFixture.Calls)
            {
                Assert.Equal((call.Method, $"{call.Status}"), (call.Method, await SendAsync(client, call)));
            }
        }

        Assert.Equal("Completed", (await swarm.WaitForEndAsync("completed", "alpha")).State);
        Assert.Equal(4, (await swarm.WaitForEndAsync("failed", "alpha")).AttemptsOf("fails"));
        Assert.Equal("Canceled", (await swarm.WaitForEndAsync(canceled, "alpha")).State);

        JsonFields json = new(swarm.Home);
        string workflow = swarm.Home.File("two.json", Workflow);
        string[][] commands =
        [
            ["campaign", "plan", workflow], ["campaign", "run", workflow], ["campaign", "list"],
            ["campaign", "show", "completed"], ["campaign", "show", "failed"], ["campaign", "export", "completed"],
            ["campaign", "watch", "completed", "--from", "0"], ["campaign", "retry", "canceled"],
            ["campaign", "cancel", "canceled"], ["activity", "show", "completed/upper"],
            ["activity", "explain", "completed/upper"], ["activity", "logs", "completed/copy"],
            ["data", "get", "completed/upper/b.txt", swarm.Home.Folder], ["data", "put", workflow],
            ["data", "locate", "completed/upper/b.txt"], ["data", "transfers"], ["overlay", "show"], ["plugin", "list"],
            ["plugin", "check", "shell"], ["agent", "status"], ["agent", "list"], ["agent", "drain"],
            ["agent", "evict", "beta"], ["agent", "pardon", "beta"],
        ];
        foreach (string[] command in commands)
        {
            await json.RunAsync([.. command, "--agent", "alpha"]);
        }

        ReleasedFixture.AssertStillOffers("json-swarm.txt", json.Lines);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task The_commands_of_operators_keep_their_json_fields()
    {
        await using TestHome home = new();
        JsonFields json = new(home);

        await json.RunAsync("ca", "init");
        await json.RunAsync("ca", "user", "ann", "--group", "beam", "--to", home.File("ann"));
        JsonElement token = await json.RunAsync("ca", "token", "--for", "a");
        json.Add(
            ["ca", "join"],
            await home.RunWithInputAsync(token.GetProperty("token").GetString()!, "ca", "join", "-", "-o", "json"));
        await json.RunAsync("ca", "delegate", "a");
        await json.RunAsync("ca", "revoke", "ann", "--user");
        await json.RunAsync("ca", "list");
        await json.RunAsync("agent", "doctor", "--name", "a", "--port", "0");
        await json.RunAsync("agent", "start", "--detach", "--name", "a", "--port", "0", "--set", "plugins=noop");
        await json.RunAsync("ca", "readmit", "a");
        await json.RunAsync("agent", "stop", "a");
        await json.RunAsync("ca", "rotate");

        await using TestHome lab = new();
        string sites = lab.File("sites.csv", "site,a,b,c,d\na,0,1,2,3\nb,1,0,2,3\nc,2,2,0,1\nd,3,3,1,0\n");
        JsonFields labJson = new(lab);
        await labJson.RunAsync("overlay", "bench", sites, "--builders", "nearest");
        await labJson.RunAsync("lab", "start", sites, "--agents", "2");
        await labJson.RunAsync("lab", "stop");

        ReleasedFixture.AssertStillOffers("json-operator.txt", [.. json.Lines, .. labJson.Lines]);
    }

    private static HttpClient ClientOf(string socket) => new(new SocketsHttpHandler
    {
        ConnectCallback = async (_, cancellationToken) =>
        {
            Socket connection = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await connection.ConnectAsync(new UnixDomainSocketEndPoint(socket), cancellationToken);
            return new NetworkStream(connection, ownsSocket: true);
        },
    });

    // Plain HTTP/2, so that no code of today's client touches the recorded bytes.
    private static async Task<string> SendAsync(HttpClient client, ReleasedFixture.Call call)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, $"http://localhost{call.Method}")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Headers = { { "te", "trailers" } },
            Content = new ByteArrayContent([.. call.Messages.SelectMany(Frame)])
            {
                Headers = { { "content-type", "application/grpc" } },
            },
        };
        using HttpResponseMessage response = await client.SendAsync(request);
        return response.Headers.Concat(response.TrailingHeaders).Single(header => header.Key == "grpc-status")
            .Value.Single();
    }

    private static byte[] Frame(byte[] message)
    {
        byte[] frame = [0, 0, 0, 0, 0, .. message];
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), message.Length);
        return frame;
    }
}
