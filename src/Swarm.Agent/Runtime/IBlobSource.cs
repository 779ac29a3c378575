using Swarm.Core.Messages;

namespace Swarm.Agent.Runtime;

/// <summary>Reads content from another agent, or asks it to store a replica.</summary>
public interface IBlobSource
{
    /// <summary>
    /// Opens a byte range of a blob at its holder, unverified. A <paramref name="lengthBytes"/> of 0 reads to the end.
    /// </summary>
    /// <exception cref="SwarmException">The holder is unreachable or no longer has the blob.</exception>
    ValueTask<Stream> OpenAsync(
        DataOffer offer, long offsetBytes, long lengthBytes, CancellationToken cancellationToken);

    /// <summary>
    /// Fetches many small blobs in one request, in any order, omitting those that the holder no longer has.
    /// </summary>
    /// <exception cref="SwarmException">The holder is unreachable or the transfer is interrupted.</exception>
    IAsyncEnumerable<(ReadOnlyMemory<byte> Content, int ModeMask)> OpenSmallAsync(
        DataOffer offer, IReadOnlyList<Digest> digests, CancellationToken cancellationToken);

    /// <summary>Asks another agent, for each of some blobs, whether it holds it.</summary>
    /// <exception cref="SwarmException">The agent is unreachable, or does not answer within a few seconds.</exception>
    ValueTask<IReadOnlyList<bool>> HoldsAsync(
        AgentId holder, string endpoint, IReadOnlyList<Digest> digests, CancellationToken cancellationToken);

    /// <summary>Asks another agent to fetch and store a replica, and returns when the replica is complete.</summary>
    /// <param name="holder">The agent that will hold the replica.</param>
    /// <param name="endpoint">Its address, as <c>host:port</c>.</param>
    /// <param name="digest">The blob.</param>
    /// <param name="sizeBytes">The blob's length, which also determines the timeout.</param>
    /// <param name="cancellationToken">Cancels the wait; the other agent continues.</param>
    /// <exception cref="SwarmException">
    /// The agent is unreachable, is out of space, or could not fetch the blob.
    /// </exception>
    ValueTask KeepAsync(
        AgentId holder, string endpoint, Digest digest, long sizeBytes, CancellationToken cancellationToken);
}
