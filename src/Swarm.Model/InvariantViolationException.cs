namespace Swarm.Model;

/// <summary>
/// An internal invariant was violated, which is a bug. The exception is not handled, and the process exits with code
/// 70.
/// </summary>
/// <param name="truth">The invariant that was violated.</param>
public sealed class InvariantViolationException(string truth) : Exception($"invariant broken: {truth}");
