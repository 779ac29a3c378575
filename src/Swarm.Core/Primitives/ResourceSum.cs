namespace Swarm.Core.Primitives;

/// <summary>
/// A sum of <see cref="Resources"/> that cannot overflow and costs no allocation. It may be negative.
/// </summary>
/// <param name="MilliCores">Thousandths of a core.</param>
/// <param name="MemoryBytes">Memory in bytes.</param>
/// <param name="Gpus">Accelerators.</param>
internal readonly record struct ResourceSum(long MilliCores, Int128 MemoryBytes, long Gpus)
{
    /// <summary>The sum of one amount.</summary>
    internal static ResourceSum Of(Resources amount) => new(amount.MilliCores, amount.MemoryBytes, amount.Gpus);

    /// <summary>Adds an amount.</summary>
    internal ResourceSum Plus(Resources amount) =>
        new(MilliCores + amount.MilliCores, MemoryBytes + amount.MemoryBytes, Gpus + amount.Gpus);

    /// <summary>Subtracts an amount.</summary>
    internal ResourceSum Minus(Resources amount) =>
        new(MilliCores - amount.MilliCores, MemoryBytes - amount.MemoryBytes, Gpus - amount.Gpus);

    /// <summary>Whether it has enough of every resource that an activity needs.</summary>
    internal bool Covers(Resources needs) => needs.MilliCores <= MilliCores && CoversMemoryAndGpus(needs);

    /// <summary>The same without cores.</summary>
    internal bool CoversMemoryAndGpus(Resources needs) =>
        (needs.MemoryBytes == 0 || needs.MemoryBytes <= MemoryBytes) && (needs.Gpus == 0 || needs.Gpus <= Gpus);

    /// <summary>Its dominant share: the largest fraction that it is of any resource of a total.</summary>
    internal double ShareOf(ResourceSum total) => Math.Max(
        MilliCores / Math.Max(1.0, total.MilliCores),
        Math.Max((double)MemoryBytes / Math.Max(1.0, (double)total.MemoryBytes), Gpus / Math.Max(1.0, total.Gpus)));
}
