namespace Swarm.Agent.Snapshots;

/// <summary>A snapshot that a quorum has signed.</summary>
/// <param name="Sequence">The sequence number of its entry.</param>
/// <param name="BrokerMicros">The timestamp of that entry, which tells it from one in a log that was replaced.</param>
/// <param name="Digest">Its digest.</param>
internal sealed record StableSnapshot(ulong Sequence, long BrokerMicros, Digest Digest);
