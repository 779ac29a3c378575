namespace Swarm.Agent.Runtime;

/// <summary>A store of immutable blobs, addressed by digest.</summary>
public interface IContentStore
{
    /// <summary>The blob's length, or null if it is not stored.</summary>
    long? SizeOf(Digest digest);

    /// <summary>Opens a blob for reading; null if it is not stored.</summary>
    Stream? TryOpen(Digest digest);

    /// <summary>Imports a file by reflink or hard link where the file system allows it, otherwise by copy.</summary>
    /// <returns>The digest of the content.</returns>
    /// <exception cref="SwarmException">The disk is full.</exception>
    ValueTask<Digest> ImportAsync(string path, CancellationToken cancellationToken);

    /// <summary>Receives and verifies a blob, resuming an earlier partial transfer.</summary>
    /// <param name="digest">The expected digest.</param>
    /// <param name="openAt">Opens the source at an offset.</param>
    /// <param name="cancellationToken">Cancels the transfer; received bytes are kept for a retry.</param>
    /// <exception cref="SwarmException">The digest does not match, or the disk is full.</exception>
    ValueTask ReceiveAsync(
        Digest digest, Func<long, CancellationToken, ValueTask<Stream>> openAt, CancellationToken cancellationToken);

    /// <summary>Materializes a blob at a path: by reflink, else by read-only hard link, else by copy.</summary>
    ValueTask LinkIntoAsync(Digest digest, string path, bool executable, CancellationToken cancellationToken);
}
