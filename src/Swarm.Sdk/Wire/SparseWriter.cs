namespace Swarm.Sdk.Wire;

/// <summary>Writes a new file, and leaves holes for long runs of zeros.</summary>
internal sealed class SparseWriter(Stream file)
{
    // Each hole ends a write that waits for the disk, so short ones are not worth it.
    private const int BlockBytes = 64 << 10;

    private long _zeros;

    internal async ValueTask WriteAsync(ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        for (int at = 0; at < content.Length; at += BlockBytes)
        {
            ReadOnlyMemory<byte> block = content.Slice(at, Math.Min(BlockBytes, content.Length - at));
            if (!block.Span.ContainsAnyExcept((byte)0))
            {
                _zeros += block.Length;
                continue;
            }

            if (_zeros > 0)
            {
                file.Seek(_zeros, SeekOrigin.Current);
                _zeros = 0;
            }

            await file.WriteAsync(block, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Gives a file that ends in a hole its length. Unlike a truncation, a write is synced.</summary>
    internal void Finish()
    {
        if (_zeros > 0)
        {
            file.Seek(_zeros - 1, SeekOrigin.Current);
            file.WriteByte(0);
        }
    }
}
