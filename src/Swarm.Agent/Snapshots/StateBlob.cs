using Swarm.Agent.EventLog;

namespace Swarm.Agent.Snapshots;

/// <summary>A part of a snapshot or of the archive that may not be at the broker yet.</summary>
/// <param name="Digest">The digest of its uncompressed bytes.</param>
/// <param name="Compressed">Its compressed bytes.</param>
internal sealed record StateBlob(Digest Digest, byte[] Compressed)
{
    internal static StateBlob Of(ReadOnlySpan<byte> content) =>
        new(Digest.Of(content), StateBlobStore.Compress(content));
}
