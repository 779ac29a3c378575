using Grpc.Core;
using Swarm.Agent.Peers.Blobs;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Peers;

public sealed class BlobClientTests
{
    [Fact]
    public async Task A_connect_timeout_makes_the_holder_unavailable_and_is_no_cancellation()
    {
        using BlobClient client = new(
            new Uri("https://127.0.0.1:1"),
            TimeSpan.FromMilliseconds(1),
            async token => await new TaskCompletionSource<Stream>().Task.WaitAsync(token));

        RpcException failure = await Assert.ThrowsAsync<RpcException>(() => OpenAsync(CancellationToken.None));

        Assert.Equal(StatusCode.Unavailable, failure.StatusCode);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => OpenAsync(new CancellationToken(true)));

        Task OpenAsync(CancellationToken token) => client.OpenAsync(Digest.Of("x"u8), 0, 0, null, token);
    }
}
