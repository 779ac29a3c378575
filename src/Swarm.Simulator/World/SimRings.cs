using Swarm.Core.Messages;
using Swarm.Overlay;
using Swarm.Overlay.Builders;

namespace Swarm.Simulation.World;

/// <summary>
/// Computes ring tasks for the agents. Committee members mostly evaluate a proposal on the same latencies, so results
/// are cached.
/// </summary>
/// <param name="builder">Replaces the search; null for none. All proposers then get the same rings.</param>
internal sealed class SimRings(IOverlayBuilder? builder)
{
    private const int CacheSize = 3;

    private readonly Queue<(RingTask Task, RingTaskResult Finding)> _cache = [];
    private (RingTask Task, RingProposal Rings)? _built;

    internal RingTaskResult Finish(RingTask task)
    {
        if (builder is not null && task.Proposal is null)
        {
            // A proposer that asks again has started another search.
            if (_built is not ({ } first, _) || first.By == task.By
                || (first.Epoch, first.Generation) != (task.Epoch, task.Generation))
            {
                _built = (task, RingSolver.Solve(task, builder).Proposal);
            }

            task = task with { Proposal = _built.Value.Rings };
        }

        foreach ((RingTask other, RingTaskResult known) in _cache)
        {
            if (IsSame(task, other))
            {
                return known;
            }
        }

        RingTaskResult result = RingSolver.Solve(task);
        if (task.Proposal is not null)
        {
            _cache.Enqueue((task, result));
            if (_cache.Count > CacheSize)
            {
                _cache.Dequeue();
            }
        }

        return result;
    }

    // The current rings are determined by the view and the generation.
    private static bool IsSame(RingTask one, RingTask other) =>
        one with { Rows = other.Rows, Current = other.Current } == other
        && (one.Current is null) == (other.Current is null)
        && one.Rows.Count == other.Rows.Count
        && Enumerable.Range(0, one.Rows.Count).All(member => IsSame(one.Rows.Row(member), other.Rows.Row(member)));

    private static bool IsSame(ReadOnlyMemory<int>? one, ReadOnlyMemory<int>? other) =>
        one.HasValue == other.HasValue && (one is null || one.Value.Span.SequenceEqual(other!.Value.Span));
}
