namespace Swarm.Core.Local.Scheduling;

/// <summary>The activities whose outputs are replicated here although another agent produced them.</summary>
internal sealed class HeldOutputs
{
    private const int MaxHeld = 100_000;

    private readonly HashSet<ActivityId> _held = [];

    /// <summary>Records that all outputs of an activity are stored here.</summary>
    internal void Add(ActivityId activity)
    {
        if (_held.Count < MaxHeld)
        {
            _held.Add(activity);
        }
    }

    /// <summary>Records that an activity runs again, so the local replica may be stale.</summary>
    internal void Remove(ActivityId activity) => _held.Remove(activity);

    /// <summary>Whether all outputs of an activity are here.</summary>
    internal bool Has(ActivityId activity) => _held.Contains(activity);
}
