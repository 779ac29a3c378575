using Swarm.Core.Messages;

namespace Swarm.Core.State.Policy;

/// <summary>A model's decision, as the log has it.</summary>
/// <param name="Advice">The decision.</param>
/// <param name="BrokerMicros">The time of its entry, in microseconds since 1970.</param>
public sealed record RecordedAdvice(Advice Advice, long BrokerMicros);
