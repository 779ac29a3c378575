namespace Swarm.Core.Views;

/// <summary>An agent that is no longer in the swarm and has not requested to rejoin.</summary>
/// <param name="Member">Its last process.</param>
/// <param name="HasLeft">Whether it left voluntarily, rather than being removed.</param>
/// <param name="BrokerMicros">When, in broker time (microseconds since 1970).</param>
public sealed record Departure(Member Member, bool HasLeft, long BrokerMicros);
