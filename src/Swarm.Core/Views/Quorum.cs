namespace Swarm.Core.Views;

/// <summary>
/// Quorum sizes for n members. Two quorums of ceil((n + f + 1) / 2) share at least f + 1 members, so at least one
/// correct member, and f silent members cannot block a decision.
/// </summary>
/// <param name="Members">The number of members, n.</param>
public readonly record struct Quorum(int Members)
{
    /// <summary>The number of Byzantine members tolerated: f = floor((n - 1) / 3).</summary>
    public int Faults => (Members - 1) / 3;

    /// <summary>The quorum size: ceil((n + f + 1) / 2).</summary>
    public int Size => (Members + Faults + 2) / 2;
}
