using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

/// <summary>The input sizes of a campaign's activities, and the automatic limits that kills have raised.</summary>
internal sealed class SizeTable
{
    private static readonly RunLimits s_fixed = new(long.MaxValue, long.MaxValue);

    private readonly Dictionary<int, long> _inputBytes = [];
    private readonly Dictionary<int, RunLimits> _floors = [];

    internal bool IsEmpty => _inputBytes.Count + _floors.Count == 0;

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

    internal RunLimits FloorOf(int index) => _floors.GetValueOrDefault(index);

    /// <summary>Whether an activity's limits are no longer automatic.</summary>
    internal bool IsFixed(int index) => FloorOf(index) == s_fixed;

    internal void Fix(int index) => _floors[index] = s_fixed;

    /// <summary>Doubles the automatic limit that an attempt has exceeded.</summary>
    /// <param name="index">The activity.</param>
    /// <param name="code">Why the attempt failed.</param>
    /// <param name="granted">Its limits; 0 if its agent has lost them, which leads to the ceiling.</param>
    /// <param name="ceiling">The declared limits.</param>
    /// <returns>Whether the next attempt gets more.</returns>
    internal bool TryRaise(int index, ErrorCode code, RunLimits granted, RunLimits ceiling)
    {
        RunLimits floor = FloorOf(index);
        (long had, long most) = (Math.Max(granted.ExceededBy(code), floor.ExceededBy(code)), ceiling.ExceededBy(code));
        if (had >= most)
        {
            return false;
        }

        long next = granted.ExceededBy(code) == 0 || had > most / 2 ? most : 2 * had;
        _floors[index] = code == ErrorCode.OutOfMemory ? new(next, floor.Micros) : new(floor.MemoryBytes, next);
        return true;
    }

    /// <summary>Gives an activity its declared limits, if an attempt has had less memory.</summary>
    /// <returns>Whether the next attempt gets more.</returns>
    internal bool TryRestore(int index, RunLimits granted, RunLimits ceiling)
    {
        if (Math.Max(granted.MemoryBytes, FloorOf(index).MemoryBytes) >= ceiling.MemoryBytes)
        {
            return false;
        }

        _floors[index] = ceiling;
        return true;
    }

    internal void Save(SnapshotWriter to) => to
        .AddSorted(_inputBytes, (index, bytes) => to.Add(index).Add(bytes))
        .AddSorted(_floors, (index, floor) => to.Add(index).Add(floor.MemoryBytes).Add(floor.Micros));

    internal void Load(SnapshotReader from, int activities)
    {
        from.Each(() => _inputBytes.Add(from.UpTo(activities - 1), from.Int64()));
        from.Each(() => _floors.Add(from.UpTo(activities - 1), new RunLimits(from.Int64(), from.Int64())));
    }
}
