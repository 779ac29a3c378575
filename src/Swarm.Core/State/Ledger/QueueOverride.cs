namespace Swarm.Core.State.Ledger;

/// <summary>
/// Moves some activities to the front or the back of the queue, as a plan or a model's advice says. It is local to an
/// agent, and may name activities that are not ready.
/// </summary>
/// <param name="First">The activities that go first, in order.</param>
/// <param name="Last">The activities that go last, in order.</param>
internal sealed record QueueOverride(IReadOnlyList<ActivityId> First, IReadOnlyList<ActivityId> Last)
{
    private readonly HashSet<ActivityId> _moved = [.. First, .. Last];

    internal bool Moves(ActivityId activity) => _moved.Contains(activity);
}
