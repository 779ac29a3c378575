namespace Swarm.Core.Views;

/// <summary>The swarm-wide rules, fixed by the founding entry.</summary>
/// <param name="Mode">The consensus variant.</param>
/// <param name="Seats">The maximum committee size, 1 to 31.</param>
public sealed record SwarmRules(AgreementMode Mode, int Seats)
{
    /// <summary>The largest allowed committee size.</summary>
    public const int MaxSeats = 31;

    /// <summary>The largest allowed pipeline depth.</summary>
    public const int MaxDepth = 16;

    /// <summary>
    /// The pipeline depth, 1 to 16: how many slots of a bucket may be in progress at once. Default 4.
    /// </summary>
    public int Depth { get; init; } = 4;

    /// <summary>The timeouts and counts that replay reads.</summary>
    public ReplayLimits Limits { get; init; } = ReplayLimits.Default;

    /// <summary>All-to-all voting, committees of seven (f = 2) and a pipeline depth of four.</summary>
    public static SwarmRules Default { get; } = new(AgreementMode.AllToAll, 7);
}
