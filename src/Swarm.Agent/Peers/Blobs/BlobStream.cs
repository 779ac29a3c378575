using Swarm.Agent.Peers.Routing;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Peers.Blobs;

/// <summary>A blob being downloaded from another agent. The bytes are not verified here.</summary>
internal sealed class BlobStream(HttpResponseMessage response, Stream content, PeerRoute? route) : ForwardStream
{
    /// <inheritdoc/>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        ValueTask<int> reading = content.ReadAsync(buffer, cancellationToken);
        using ITimer? overdue = reading.IsCompleted ? null : route?.Expect();
        return await reading;
    }

    /// <summary>Aborts the transfer if it is incomplete.</summary>
    public override async ValueTask DisposeAsync()
    {
        await content.DisposeAsync();
        response.Dispose();
        await base.DisposeAsync();
    }
}
