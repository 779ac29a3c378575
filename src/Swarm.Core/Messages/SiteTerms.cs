namespace Swarm.Core.Messages;

/// <summary>What this site's operator grants a linked site, and how long it waits for it.</summary>
/// <param name="MilliCores">The cores that the other site's unfinished activities may request; 0 accepts none.</param>
/// <param name="PerHour">The most activities that it may delegate in an hour.</param>
/// <param name="InputBytes">The most data that it may send for its unfinished activities.</param>
/// <param name="ReclaimMicros">How long it may be unreachable before the work that it holds is taken back.</param>
public sealed record SiteTerms(int MilliCores, int PerHour, long InputBytes, long ReclaimMicros)
{
    /// <summary>The most unfinished delegations in each direction of a link.</summary>
    public const int MaxDelegations = 4096;

    /// <summary>The largest quota.</summary>
    public const int MaxMilliCores = 1_000_000_000;

    /// <summary>The shortest time before work is taken back.</summary>
    public const long MinReclaimMicros = 1_000_000;

    /// <summary>The longest: a year.</summary>
    public const long MaxReclaimMicros = 365 * 86_400_000_000;

    /// <summary>Whether all values are in their ranges.</summary>
    public bool IsValid => this is
    {
        MilliCores: >= 0 and <= MaxMilliCores,
        PerHour: > 0,
        InputBytes: >= 0,
        ReclaimMicros: >= MinReclaimMicros and <= MaxReclaimMicros,
    };
}
