using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Storage.Content;
using Swarm.Core.Messages;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Peers.Contracts;

/// <summary>The callbacks through which an agent serves its peers.</summary>
internal sealed record PeerHandlers
{
    /// <summary>Receives a peer's message.</summary>
    internal required Action<AgentInput.Peer> Receive { get; init; }

    /// <summary>The swarm information for joiners; null until this agent has joined.</summary>
    internal required Func<PeerWelcome?> Welcome { get; init; }

    /// <summary>Grants a peer access to the broker, if this agent hosts it.</summary>
    internal required Func<CertificateVerdict, CancellationToken, Task> AdmitAsync { get; init; }

    /// <summary>Receives the address that a peer advertises when it opens a link.</summary>
    internal Action<AgentId, string>? OnLinked { get; init; }

    /// <summary>Receives a peer's address, and the recovery of the log that it announces.</summary>
    internal Action<AgentId, string, V1.ReplicaSet>? OnRecovery { get; init; }

    /// <summary>
    /// Opens a blob positioned at an offset; the stream's length is the whole blob's. Null if it is not stored.
    /// </summary>
    internal required Func<Digest, long, Stream?> OpenBlob { get; init; }

    /// <summary>Opens those of the given small blobs that are stored here.</summary>
    internal required Func<IReadOnlyList<Digest>, IEnumerable<Stream>> OpenSmall { get; init; }

    /// <summary>Whether this agent can serve each of some blobs.</summary>
    internal required Func<IReadOnlyList<Digest>, CancellationToken, Task<IReadOnlyList<bool>>> Holds { get; init; }

    /// <summary>Fetches and stores a replica of a blob of the given length.</summary>
    internal required Func<Digest, long, CancellationToken, ValueTask> StoreReplica { get; init; }

    /// <summary>Fetches a copy set and keeps it.</summary>
    internal required Func<CopySet, CancellationToken, Task> KeepCopies { get; init; }

    /// <summary>Whether a copy set is kept here, whole.</summary>
    internal required Func<CopySet, bool> HoldsCopies { get; init; }

    /// <summary>Streams a task's output; null if it did not run here or the output is no longer stored.</summary>
    internal required Func<PeerLogQuery, CancellationToken, IAsyncEnumerable<TaskOutputChunk>?> OpenLogs { get; init; }

    /// <summary>Streams the files that an attempt has left here.</summary>
    internal required Func<PeerLogQuery, CancellationToken, IAsyncEnumerable<V1.LeftoverChunk>> OpenLeftovers
    {
        get;
        init;
    }

    /// <summary>Returns the bids that this agent had as the proposer of an attempt.</summary>
    internal required Func<V1.BidsRequest, CancellationToken, Task<V1.BidsReply>> ReadBids { get; init; }

    /// <summary>Measures this agent's host.</summary>
    internal required Func<CancellationToken, Task<V1.HostUsage>> MeasureUsage { get; init; }

    /// <summary>Returns the samples of an attempt that runs on this agent's host.</summary>
    internal required Func<V1.AttemptUsageRequest, CancellationToken, Task<V1.AttemptUsageReply>> ReadAttemptUsage
    {
        get;
        init;
    }

    /// <summary>Checks this agent's host.</summary>
    internal required Func<CancellationToken, Task<V1.SwarmHealthReply>> CheckHealth { get; init; }

    /// <summary>Says whether this agent can be a replica of the log.</summary>
    internal required Func<CancellationToken, Task<V1.CandidacyReply>> DescribeCandidacy { get; init; }

    /// <summary>Takes a backup of the log, if the caller is its standby.</summary>
    internal required Func<AgentId, CancellationToken, IAsyncEnumerable<V1.BackupChunk>> ServeBackup { get; init; }

    /// <summary>Brings content from a linked site to this agent, as its gateway.</summary>
    internal required Func<V1.SiteImportRequest, CancellationToken, Task<V1.SiteImportReply>> Import { get; init; }

    /// <summary>Lists or forgets the lost submissions that this agent knows of.</summary>
    internal required Func<V1.LostRequest, CancellationToken, Task<V1.LostReply>> ServeLost { get; init; }

    /// <summary>Collects garbage here for the user who signed the request.</summary>
    internal required Func<V1.CollectGarbageRequest, CancellationToken, Task<V1.CollectGarbageReply.Types.Agent>>
        Collect
    { get; init; }
}
