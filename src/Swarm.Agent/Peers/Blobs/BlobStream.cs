using Swarm.Agent.Platform;

namespace Swarm.Agent.Peers.Blobs;

/// <summary>A blob being downloaded from another agent. The bytes are not verified here.</summary>
internal sealed class BlobStream(HttpResponseMessage response, Stream content) : ForwardStream
{
    /// <inheritdoc/>
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        content.ReadAsync(buffer, cancellationToken);

    /// <summary>Aborts the transfer if it is incomplete.</summary>
    public override async ValueTask DisposeAsync()
    {
        await content.DisposeAsync();
        response.Dispose();
        await base.DisposeAsync();
    }
}
