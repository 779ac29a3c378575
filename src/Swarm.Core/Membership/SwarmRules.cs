using Swarm.Core.Consensus;

namespace Swarm.Core.Membership;

/// <summary>What all agents of a swarm do alike, settled by the entry that founds it.</summary>
/// <param name="Mode">How committees agree.</param>
/// <param name="Seats">The most members a committee has, 1 to 31.</param>
public sealed record SwarmRules(AgreementMode Mode, int Seats)
{
    /// <summary>The most seats there can be.</summary>
    public const int MaxSeats = 31;

    /// <summary>The most slots of a bucket that can be under way at a time.</summary>
    public const int MaxDepth = 16;

    /// <summary>
    /// How many slots of a bucket may be under way at a time, 1 to 16: later ones are agreed on before earlier ones are
    /// in the log. Default 4.
    /// </summary>
    public int Depth { get; init; } = 4;

    /// <summary>The timeouts and counts that replay reads.</summary>
    public ReplayLimits Limits { get; init; } = ReplayLimits.Default;

    /// <summary>All to all, with seven seats: two may lie; four slots of a bucket at a time.</summary>
    public static SwarmRules Default { get; } = new(AgreementMode.AllToAll, 7);
}
