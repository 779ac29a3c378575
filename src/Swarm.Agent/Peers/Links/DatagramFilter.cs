namespace Swarm.Agent.Peers.Links;

/// <summary>
/// A filter that can delay or drop a link's encrypted datagrams before the receiver reads them. It is attached to a
/// connection as a feature.
/// </summary>
/// <param name="sent">The incoming datagrams; each buffer is valid until the next is requested.</param>
/// <param name="cancellationToken">Ends the stream.</param>
/// <returns>The datagrams that pass.</returns>
internal delegate IAsyncEnumerable<ReadOnlyMemory<byte>> DatagramFilter(
    IAsyncEnumerable<ReadOnlyMemory<byte>> sent, CancellationToken cancellationToken);
