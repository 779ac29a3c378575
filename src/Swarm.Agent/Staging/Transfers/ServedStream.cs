using Swarm.Agent.Storage.Content;

namespace Swarm.Agent.Staging.Transfers;

/// <summary>A blob being served. On disposal it reports how many bytes were read.</summary>
internal sealed class ServedStream(Stream content, Action<long> ended) : Stream
{
    private readonly long _begin = content.Position;
    private Action<long>? _ended = ended;

    /// <summary>The read permissions that the file denies its group and others.</summary>
    internal int ModeMask => content is ServedStream served ? served.ModeMask : ContentModes.MaskOf(content);

    /// <inheritdoc/>
    public override bool CanRead => true;

    /// <inheritdoc/>
    public override bool CanSeek => true;

    /// <inheritdoc/>
    public override bool CanWrite => false;

    /// <inheritdoc/>
    public override long Length => content.Length;

    /// <inheritdoc/>
    public override long Position { get => content.Position; set => content.Position = value; }

    /// <inheritdoc/>
    public override int Read(byte[] buffer, int offset, int count) => content.Read(buffer, offset, count);

    /// <inheritdoc/>
    public override int Read(Span<byte> buffer) => content.Read(buffer);

    /// <inheritdoc/>
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        content.ReadAsync(buffer, cancellationToken);

    /// <inheritdoc/>
    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        content.ReadAsync(buffer, offset, count, cancellationToken);

    /// <inheritdoc/>
    public override long Seek(long offset, SeekOrigin origin) => content.Seek(offset, origin);

    /// <inheritdoc/>
    public override void Flush()
    {
    }

    /// <inheritdoc/>
    public override void SetLength(long value) => throw new NotSupportedException("served content is only read");

    /// <inheritdoc/>
    public override void Write(byte[] buffer, int offset, int count) =>
        throw new NotSupportedException("served content is only read");

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            Action<long>? report = Interlocked.Exchange(ref _ended, null);
            long bytes = report is null ? 0 : content.Position - _begin;
            content.Dispose();
            report?.Invoke(bytes);
        }

        base.Dispose(disposing);
    }
}
