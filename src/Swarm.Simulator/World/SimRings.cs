using Swarm.Core.Messages;
using Swarm.Overlay;

namespace Swarm.Simulation.World;

/// <summary>
/// Computes ring tasks for the agents. Committee members mostly evaluate a proposal on the same latencies, so results
/// are cached.
/// </summary>
internal sealed class SimRings
{
    private const int CacheSize = 3;

    private readonly Queue<(RingTask Task, RingTaskResult Finding)> _cache = [];

    internal RingTaskResult Finish(RingTask task)
    {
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
