using Swarm.Agent.Platform;

namespace Swarm.Agent.Staging.Transfers;

/// <summary>A download stream that counts bytes and enforces the link's bandwidth limit.</summary>
internal sealed class MeteredStream(Stream content, TransferLimiter.Flow flow, Action ended) : ForwardStream
{
    private Action? _ended = ended;

    /// <inheritdoc/>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int count = await content.ReadAsync(buffer, cancellationToken);
        await flow.ThrottleAsync(count, cancellationToken);
        return count;
    }

    /// <inheritdoc/>
    public override async ValueTask DisposeAsync()
    {
        await content.DisposeAsync();
        Interlocked.Exchange(ref _ended, null)?.Invoke();
        await base.DisposeAsync();
    }
}
