using Swarm.Core.Primitives;

namespace Swarm.Core.Messages;

/// <summary>A decided batch in which a proposer gave itself more than its allowance.</summary>
/// <param name="Proposer">The proposer.</param>
/// <param name="Slot">The slot.</param>
/// <param name="Ignored">The number of assignments beyond the allowance, which had no effect.</param>
/// <param name="BrokerMicros">When the decision entered the log.</param>
public sealed record ShareViolation(MemberKey Proposer, Slot Slot, int Ignored, long BrokerMicros);
