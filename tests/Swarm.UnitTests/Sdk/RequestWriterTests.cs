using Grpc.Core;
using Swarm.Protocol.Rpc;
using Swarm.Protocol.V1;
using Swarm.Sdk.Wire;
using Xunit;

namespace Swarm.UnitTests.Sdk;

/// <summary>Tests uploads whose writes the HTTP layer never completes, or loses.</summary>
public sealed class RequestWriterTests
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task A_stuck_write_fails_with_the_status_of_its_call()
    {
        TaskCompletionSource response = new();
        Task write = new RequestWriter<string>(new Requests<string>(), response.Task).WriteAsync("chunk");
        Status full = new(StatusCode.ResourceExhausted, "the disk is full");

        response.SetException(new RpcException(full));

        Assert.Equal(full, (await Assert.ThrowsAsync<RpcException>(() => write.WaitAsync(s_timeout))).Status);
    }

    [Fact]
    public async Task A_stuck_write_fails_if_the_server_answers_early()
    {
        Task write = new RequestWriter<string>(new Requests<string>(), Task.CompletedTask).WriteAsync("chunk");

        RpcException failure = await Assert.ThrowsAsync<RpcException>(() => write.WaitAsync(s_timeout));

        Assert.Equal(StatusCode.Unavailable, failure.StatusCode);
    }

    [Fact]
    public async Task A_stuck_write_of_a_duplex_call_can_be_cancelled()
    {
        using CancellationTokenSource stop = new();
        Task write = new RequestWriter<string>(new Requests<string>(), null).WriteAsync("chunk", stop.Token);

        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => write.WaitAsync(s_timeout));
    }

    [Fact]
    public async Task A_failed_write_does_not_wait_forever_for_the_response()
    {
        Requests<string> broken = new() { Write = Task.FromException(new IOException("the request was aborted")) };
        Task write = new RequestWriter<string>(broken, new TaskCompletionSource().Task).WriteAsync("chunk");

        RpcException failure = await Assert.ThrowsAsync<RpcException>(() => write.WaitAsync(s_timeout));

        Assert.Equal((StatusCode.Unavailable, "the request was aborted"), (failure.StatusCode, failure.Status.Detail));
    }

    [Fact]
    public async Task An_upload_whose_chunks_were_lost_is_not_acknowledged()
    {
        using AsyncClientStreamingCall<PutChunk, PutReply> call = new(
            new Requests<PutChunk> { Write = Task.CompletedTask }, Task.FromResult(new PutReply()),
            Task.FromResult(Metadata.Empty), () => Status.DefaultSuccess, () => [], () => { });
        using MemoryStream content = new(new byte[3]);

        RpcException failure = await Assert.ThrowsAsync<RpcException>(
            () => Upload.PutAsync(call, content, "", null, default));

        Assert.Equal(new Status(StatusCode.Unavailable, "Only 0 of 3 bytes arrived."), failure.Status);
    }

    private sealed class Requests<T> : IClientStreamWriter<T>
    {
        public WriteOptions? WriteOptions { get; set; }

        internal Task Write { get; init; } = new TaskCompletionSource().Task;

        public Task CompleteAsync() => Task.CompletedTask;

        public Task WriteAsync(T message) => Write;

        public Task WriteAsync(T message, CancellationToken cancellationToken) => WriteAsync(message);
    }
}
