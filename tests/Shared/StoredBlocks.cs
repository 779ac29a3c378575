using System.Runtime.CompilerServices;
using Swarm.Sdk;

namespace Swarm.Tests;

/// <summary>
/// Adds conditions and loops as a stored program does: by binding to methods that no source can name.
/// </summary>
internal static class StoredBlocks
{
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "If")]
    internal static extern Activity StoredIf(
        this Campaign campaign,
        string name,
        Output condition,
        Func<Campaign, Activity> then,
        Func<Campaign, Activity>? otherwise = null);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "Repeat")]
    internal static extern Activity StoredRepeat(
        this Campaign campaign, string name, Activity start, int max, Func<Campaign, LoopRound, Output> body);
}
