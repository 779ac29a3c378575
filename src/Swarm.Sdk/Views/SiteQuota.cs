namespace Swarm.Sdk.Views;

/// <summary>What a site grants a linked one, and how long it waits for it.</summary>
/// <param name="Cores">The cores that its unfinished activities may request; 0 accepts none.</param>
/// <param name="PerHour">The most activities that it may delegate in an hour.</param>
/// <param name="InputBytes">The most data that it may send for its unfinished activities.</param>
/// <param name="ReclaimAfter">How long it may be unreachable before the work that it holds is taken back.</param>
internal sealed record SiteQuota(double Cores, int PerHour, long InputBytes, TimeSpan ReclaimAfter)
{
    internal static SiteQuota Default { get; } = new(0, 10_000, 100L << 30, TimeSpan.FromMinutes(30));
}
