using Google.Protobuf;
using Grpc.Core;
using Swarm.Protocol.Rpc;
using Swarm.Protocol.V1;

namespace Swarm.Sdk.Wire;

/// <summary>Uploads a stream to an agent in chunks.</summary>
internal static class Upload
{
    internal const int ChunkBytes = 256 * 1024;

    /// <summary>Sends all content and returns the agent's reply.</summary>
    /// <exception cref="RpcException">The agent refused, possibly before the upload finished.</exception>
    internal static async Task<PutReply> RunAsync(
        AsyncClientStreamingCall<PutChunk, PutReply> call, Stream content, CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[ChunkBytes];
        try
        {
            int length;
            while ((length = await content.ReadAtLeastAsync(buffer, ChunkBytes, false, cancellationToken)
                .ConfigureAwait(false)) > 0)
            {
                // The buffer is free again when the write has completed.
                PutChunk chunk = new() { Content = UnsafeByteOperations.UnsafeWrap(buffer.AsMemory(0, length)) };
                await WriteAsync(call, chunk).ConfigureAwait(false);
            }

            await call.RequestStream.CompleteAsync().ConfigureAwait(false);
        }
        catch (RpcException)
        {
            // A failed write only shows that the call has ended. Awaiting the response throws the real status.
            await call.ResponseAsync.ConfigureAwait(false);
            throw;
        }

        return await call.ResponseAsync.ConfigureAwait(false);
    }

    private static async Task WriteAsync(AsyncClientStreamingCall<PutChunk, PutReply> call, PutChunk chunk)
    {
        try
        {
            await call.RequestStream.WriteAsync(chunk).ConfigureAwait(false);
        }
        catch (Exception broken) when (broken is InvalidOperationException || TransportFailure.Covers(broken))
        {
            // The gRPC client throws these unwrapped when the call ends during a write.
            throw new RpcException(new Status(StatusCode.Unavailable, broken.Message, broken));
        }
    }
}
