using Swarm.Core.Messages;

namespace Swarm.Core.State.Ledger;

/// <summary>The latest checkpoint of each activity of a campaign, and the ones that it replaced.</summary>
internal sealed partial class CheckpointTable
{
    // Agents delete superseded checkpoints every 30 s. Older ones are left to the content store's eviction.
    private const int MaxSuperseded = 16;

    private readonly SortedDictionary<int, History> _activities = [];

    /// <summary>The checkpoints that a later attempt may need.</summary>
    internal IEnumerable<OutputManifest> Current =>
        _activities.Values.Select(history => history.Latest?.Files).OfType<OutputManifest>();

    /// <summary>The checkpoints that no attempt needs any more.</summary>
    internal IEnumerable<OutputManifest> Superseded => _activities.Values.SelectMany(history => history.Superseded);

    /// <summary>The latest checkpoint of an activity, or null.</summary>
    internal SavedCheckpoint? Of(int index) => _activities.GetValueOrDefault(index)?.Latest;

    /// <summary>Replaces the checkpoint of an activity; null removes it.</summary>
    internal void Set(int index, SavedCheckpoint? checkpoint)
    {
        if (!_activities.TryGetValue(index, out History? history))
        {
            if (checkpoint is null)
            {
                return;
            }

            _activities[index] = history = new History();
        }

        if (history.Latest?.Files.Digest != checkpoint?.Files.Digest)
        {
            history.HasAdvanced = true;
            if (history.Latest is { } old)
            {
                history.Superseded.Enqueue(old.Files);
            }

            if (history.Superseded.Count > MaxSuperseded)
            {
                history.Superseded.Dequeue();
            }
        }

        history.Latest = checkpoint;
    }

    /// <summary>Whether the checkpoint of an activity changed since the last call.</summary>
    internal bool TakeProgress(int index)
    {
        if (_activities.GetValueOrDefault(index) is not { HasAdvanced: true } history)
        {
            return false;
        }

        history.HasAdvanced = false;
        return true;
    }

    /// <summary>The checkpoints of one activity.</summary>
    private sealed class History
    {
        internal SavedCheckpoint? Latest { get; set; }

        internal Queue<OutputManifest> Superseded { get; } = new();

        internal bool HasAdvanced { get; set; }
    }
}
