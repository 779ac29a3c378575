using Swarm.Core.Primitives;

namespace Swarm.Core.Policies;

/// <summary>When the runs at one agent are expected to release their resources.</summary>
internal sealed class ResourceTimeline(Resources offered)
{
    private readonly List<(long EndMicros, Resources Needs)> _runs = [];
    private ResourceSum _free = ResourceSum.Of(offered);

    /// <summary>
    /// Adds a run. One that is overdue is expected to go on for a quarter of the time that it has run.
    /// </summary>
    internal void Add(Resources needs, long expectedMicros, long ranMicros)
    {
        _runs.Add((ranMicros < expectedMicros ? expectedMicros - ranMicros : ranMicros / 4, needs));
        _free = _free.Minus(needs);
    }

    /// <summary>The earliest start of an activity if nothing else starts before it.</summary>
    internal BackfillWindow WindowFor(Resources needs)
    {
        ResourceSum free = _free;
        long start = 0;
        foreach ((long end, Resources released) in _runs.OrderBy(run => run.EndMicros))
        {
            if (end > start && free.Covers(needs))
            {
                break;
            }

            start = end;
            free = free.Plus(released);
        }

        return new BackfillWindow(start, free.Minus(needs));
    }
}
