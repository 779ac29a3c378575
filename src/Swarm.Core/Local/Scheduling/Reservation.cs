using Swarm.Core.Policies;
using Swarm.Core.Primitives;

namespace Swarm.Core.Local.Scheduling;

/// <summary>This agent keeps resources for a ready activity that lacks memory or accelerators here.</summary>
/// <param name="Activity">The activity.</param>
/// <param name="Window">What activities behind it in the queue may use meanwhile.</param>
/// <param name="Ahead">The activities ahead of it that can start now. They are not restricted.</param>
internal sealed record Reservation(ActivityId Activity, BackfillWindow Window, IReadOnlySet<ActivityId> Ahead)
{
    /// <summary>Who may start although the window does not admit it; null for nobody.</summary>
    internal Overtaking? Overtaking { get; init; }

    /// <summary>
    /// The window for one bid. Its items are counted against the spare resources, because the proposer may assign all
    /// of them. That is not needed for a resource of which less is free now than will be spare, and would only shorten
    /// the bid.
    /// </summary>
    internal BackfillWindow WindowFor(ResourceSum free) => Window with
    {
        Spare = new ResourceSum(
            Window.Spare.MilliCores >= free.MilliCores ? long.MaxValue : Window.Spare.MilliCores,
            Window.Spare.MemoryBytes >= free.MemoryBytes ? Int128.MaxValue : Window.Spare.MemoryBytes,
            Window.Spare.Gpus >= free.Gpus ? long.MaxValue : Window.Spare.Gpus),
    };
}
