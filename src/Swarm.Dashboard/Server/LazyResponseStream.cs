using Microsoft.AspNetCore.Http;

namespace Swarm.Dashboard.Server;

/// <summary>
/// A response body that sends its headers only with the first byte, so that they can depend on the content and a
/// failure before it can still become an error page.
/// </summary>
/// <param name="onStart">Receives the first chunk before it is sent.</param>
internal sealed class LazyResponseStream(HttpResponse response, Action<ReadOnlyMemory<byte>>? onStart = null) : Stream
{
    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (buffer.IsEmpty)
        {
            return ValueTask.CompletedTask;
        }

        if (!response.HasStarted)
        {
            onStart?.Invoke(buffer);
        }

        return response.Body.WriteAsync(buffer, cancellationToken);
    }

    public override void Flush() => throw new NotSupportedException();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
}
