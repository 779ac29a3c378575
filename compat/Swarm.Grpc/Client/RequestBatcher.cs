using System.Net;

namespace Swarm.Grpc.Client;

/// <summary>
/// Buffers the requests of one call until they are flushed. The official client flushes after every message, so this
/// handler gives it a buffer to write to.
/// </summary>
internal sealed class RequestBatcher(HttpMessageHandler shared) : DelegatingHandler(shared)
{
    private const int MaxBatchBytes = 64 << 10;

    private volatile Batch? _batch;

    /// <summary>Whether the message being written may stay in the buffer.</summary>
    internal bool Holds { get; set; }

    /// <summary>Sends the buffered requests.</summary>
    internal Task FlushAsync(CancellationToken cancellationToken) =>
        _batch?.SendAsync(cancellationToken) ?? Task.CompletedTask;

    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        HttpContent messages = request.Content!;
        request.Content = new Content(messages, this) { Headers = { ContentType = messages.Headers.ContentType } };
        return base.SendAsync(request, cancellationToken);
    }

    private sealed class Content(HttpContent messages, RequestBatcher owner) : HttpContent
    {
        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            // Sends the headers, so that the call begins before its first message.
            await stream.FlushAsync().ConfigureAwait(false);
            await messages.CopyToAsync(owner._batch = new Batch(stream, owner), context).ConfigureAwait(false);
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }

    private sealed class Batch(Stream target, RequestBatcher owner) : MemoryStream
    {
        public override Task FlushAsync(CancellationToken cancellationToken) =>
            owner.Holds && Length < MaxBatchBytes ? Task.CompletedTask : SendAsync(cancellationToken);

        internal async Task SendAsync(CancellationToken cancellationToken)
        {
            if (Length > 0)
            {
                await target.WriteAsync(GetBuffer().AsMemory(0, (int)Length), cancellationToken).ConfigureAwait(false);
                SetLength(0);
                await target.FlushAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
