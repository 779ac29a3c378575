using Swarm.Core.Primitives;

namespace Swarm.Core.Messages;

/// <summary>One assignment in a batch: an attempt is given to a member, or revoked.</summary>
/// <param name="Activity">The activity.</param>
/// <param name="Attempt">The attempt.</param>
/// <param name="Winner">The member that runs it; default for a revocation.</param>
public readonly record struct BatchItem(ActivityId Activity, Attempt Attempt, MemberKey Winner)
{
    /// <summary>Whether the attempt is revoked from an agent that reports no progress.</summary>
    public bool IsRevocation => Winner == default;
}
