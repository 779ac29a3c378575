using Swarm.Agent.Storage.Content;

namespace Swarm.Agent.Staging.Transfers;

/// <summary>A blob being served. On disposal it reports how many bytes were read.</summary>
internal sealed class ServedStream(Stream content, Action<long> ended) : Stream
{
    private readonly long _begin = content.Position;
    private readonly long _length = content.Length;
    private Action<long>? _ended = ended;
    private long _read;

    /// <summary>Hashes what is read; null for no hashing.</summary>
    internal DigestBuilder? Hash { get; init; }

    /// <summary>Called before the last bytes are returned, with the digest if all were hashed.</summary>
    internal Action<Digest?>? OnEnd { get; init; }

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
    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    /// <inheritdoc/>
    public override int Read(Span<byte> buffer) => Count(buffer[..content.Read(buffer)]);

    /// <inheritdoc/>
    public override async ValueTask<int> ReadAsync(
        Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        Count(buffer[..await content.ReadAsync(buffer, cancellationToken)].Span);

    /// <inheritdoc/>
    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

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
            Hash?.Dispose();
            report?.Invoke(bytes);
        }

        base.Dispose(disposing);
    }

    private int Count(ReadOnlySpan<byte> bytes)
    {
        Hash?.Append(bytes);
        _read += bytes.Length;
        if (!bytes.IsEmpty && content.Position == _length)
        {
            OnEnd?.Invoke(_read == _length ? Hash?.Finish() : null);
        }

        return bytes.Length;
    }
}
