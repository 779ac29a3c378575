using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Xunit;

namespace Swarm.EndToEndTests.Compatibility;

/// <summary>The requests of the first released SDK.</summary>
public sealed class ReleasedClientTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task The_released_requests_are_answered()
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
