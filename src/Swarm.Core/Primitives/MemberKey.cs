namespace Swarm.Core.Primitives;

/// <summary>One incarnation of an agent. Votes, bids and runs belong to a member key.</summary>
public readonly record struct MemberKey(AgentId Agent, Incarnation Incarnation)
{
    /// <inheritdoc/>
    public override string ToString() => $"{Agent}{Incarnation}";
}
