namespace Swarm.Core.Primitives;

/// <summary>
/// Identifies one process of an agent by the sequence number of its join entry. A restarted
/// agent has a new incarnation, so it cannot contradict votes that it has forgotten.
/// </summary>
public readonly record struct Incarnation(ulong Sequence)
{
    /// <inheritdoc/>
    public override string ToString() => $"@{Sequence}";
}
