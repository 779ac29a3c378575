using Google.Protobuf;
using Grpc.Core;
using Swarm.Protocol.V1;

namespace Swarm.Sdk.Wire;

/// <summary>Uploads a stream to an agent in chunks.</summary>
internal static class Upload
{
    internal const int ChunkBytes = 256 * 1024;

    /// <summary>A smaller file is sent at once, which costs no more than asking whether the agent has it.</summary>
    internal const int MinAskedBytes = 64 * 1024;

    /// <summary>Sends content to the agent's store, and checks that all of it arrived.</summary>
    internal static async Task<PutReply> PutAsync(
        AsyncClientStreamingCall<PutChunk, PutReply> call,
        Stream content,
        string campaign,
        UploadProgress? progress,
        CancellationToken cancellationToken)
    {
        ulong sent = 0;
        PutChunk Count(ByteString bytes)
        {
            sent += (ulong)bytes.Length;
            progress?.Add(bytes.Length);
            return new PutChunk { Content = bytes, Campaign = campaign };
        }

        // HttpClient can restart a call on a new connection, without the chunks that were already written.
        PutReply reply = await RunAsync(call, content, Count, cancellationToken).ConfigureAwait(false);
        return reply.SizeBytes == sent ? reply : throw new RpcException(
            new Status(StatusCode.Unavailable, $"Only {reply.SizeBytes} of {sent} bytes arrived."));
    }

    /// <summary>Asks the agent to keep content for a campaign without sending it.</summary>
    /// <returns>Whether it has the content.</returns>
    internal static async Task<bool> ConfirmAsync(
        AsyncClientStreamingCall<PutChunk, PutReply> call,
        Model.Digest digest,
        string campaign,
        CancellationToken cancellationToken)
    {
        PutChunk question = new() { KnownDigest = Protocol.ModelCodec.Encode(digest), Campaign = campaign };
        await call.RequestStream.WriteAsync(question, cancellationToken).ConfigureAwait(false);
        await call.RequestStream.CompleteAsync().ConfigureAwait(false);
        return question.KnownDigest.Equals((await call.ResponseAsync.ConfigureAwait(false)).Digest);
    }

    /// <summary>Sends all content and returns the agent's reply.</summary>
    /// <exception cref="RpcException">The agent refused, possibly before the upload finished.</exception>
    internal static async Task<TReply> RunAsync<TChunk, TReply>(
        AsyncClientStreamingCall<TChunk, TReply> call,
        Stream content,
        Func<ByteString, TChunk> chunkOf,
        CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[ChunkBytes];
        int length;
        while ((length = await content.ReadAtLeastAsync(buffer, ChunkBytes, false, cancellationToken)
            .ConfigureAwait(false)) > 0)
        {
            // The buffer is free again when the write has completed.
            TChunk chunk = chunkOf(UnsafeByteOperations.UnsafeWrap(buffer.AsMemory(0, length)));
            await call.RequestStream.WriteAsync(chunk, cancellationToken).ConfigureAwait(false);
        }

        await call.RequestStream.CompleteAsync().ConfigureAwait(false);
        return await call.ResponseAsync.ConfigureAwait(false);
    }
}
