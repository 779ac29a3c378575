using Swarm.Core.Primitives;

namespace Swarm.Core.Messages;

/// <summary>An observer's suspicion report in a form that other members can forward.</summary>
/// <param name="Observer">The observer.</param>
/// <param name="Number">Its number among the observer's signed reports, from 1. Only the highest counts.</param>
/// <param name="Silent">All its silent subjects, sorted by name.</param>
/// <param name="Signature">The observer's signature, which also covers the epoch; empty until signed.</param>
public sealed record SignedSuspicion(
    MemberKey Observer, long Number, IReadOnlyList<AgentId> Silent, ReadOnlyMemory<byte> Signature);
