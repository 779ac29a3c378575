using Swarm.Core.Messages;

namespace Swarm.Agent.Runtime;

/// <summary>The durable, ordered log that every agent reads and appends to, plus a store for small blobs.</summary>
public interface IEventLog
{
    /// <summary>Whether the broker is currently reachable.</summary>
    bool IsConnected { get; }

    /// <summary>
    /// Follows the log in order, yielding each entry once, and signals once when it has caught up with the initial
    /// tail. Survives broker outages.
    /// </summary>
    IAsyncEnumerable<AgentInput> ReadAsync(ulong after, CancellationToken cancellationToken);

    /// <summary>Appends an entry. The entry takes effect only when it is read back.</summary>
    ValueTask<AppendOutcome> AppendAsync(LogEntry entry, CancellationToken cancellationToken);

    /// <summary>
    /// Appends an entry once for each message id: a repeat within the broker's duplicate window gets the sequence
    /// number of the first.
    /// </summary>
    ValueTask<AppendOutcome> AppendAsync(LogEntry entry, string messageId, CancellationToken cancellationToken);

    /// <summary>Appends a campaign; a large one takes several entries.</summary>
    ValueTask<AppendOutcome> SubmitAsync(CampaignDocument campaign, CancellationToken cancellationToken);

    /// <summary>Stores a blob durably under its digest. Idempotent.</summary>
    /// <exception cref="SwarmException">The broker is full or unreachable.</exception>
    ValueTask PutAsync(Digest digest, Stream content, CancellationToken cancellationToken);

    /// <summary>Opens a stored blob; null if it does not exist.</summary>
    ValueTask<Stream?> OpenAsync(Digest digest, CancellationToken cancellationToken);
}
