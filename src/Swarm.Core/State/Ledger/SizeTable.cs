using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

/// <summary>The input sizes of a campaign's activities, and those whose limits are no longer automatic.</summary>
internal sealed class SizeTable
{
    private readonly Dictionary<int, long> _inputBytes = [];
    private readonly SortedSet<int> _fixed = [];

    internal bool IsEmpty => _inputBytes.Count + _fixed.Count == 0;

    /// <summary>An activity with less than any automatic limit that it may have had.</summary>
    internal static ActivitySpec LeastOf(ActivitySpec declared) => declared.Automatic == AutomaticLimits.None ? declared
        : declared with
        {
            Resources = declared.Resources with { MemoryBytes = 0 },
            TimeLimit = declared.TimeLimit is null ? null : TimeSpan.FromTicks(1),
        };

    /// <summary>The size of an activity's inputs; 0 if it has none, or while the size of one is unknown.</summary>
    internal long InputBytesOf(int index) => _inputBytes.GetValueOrDefault(index);

    /// <summary>Records the size of an activity's inputs, unless it is 0.</summary>
    internal void SetInputBytes(int index, long bytes)
    {
        if (bytes > 0)
        {
            _inputBytes[index] = bytes;
        }
    }

    /// <summary>Whether an activity's limits are no longer automatic.</summary>
    internal bool IsFixed(int index) => _fixed.Contains(index);

    internal void Fix(int index) => _fixed.Add(index);

    internal void Save(SnapshotWriter to) => to
        .AddSorted(_inputBytes, (index, bytes) => to.Add(index).Add(bytes))
        .AddEach(_fixed, index => to.Add(index));

    internal void Load(SnapshotReader from, int activities)
    {
        from.Each(() => _inputBytes.Add(from.UpTo(activities - 1), from.Int64()));
        from.Each(() => _fixed.Add(from.UpTo(activities - 1)));
    }
}
