namespace Swarm.Core.Messages;

/// <summary>One file of a firing.</summary>
/// <param name="Path">Its path below the trigger's folder.</param>
/// <param name="ChangedNanos">Its status change time, in nanoseconds since 1970.</param>
/// <param name="Mark">A hash of its path, size and modification time, by which the watcher recognises it.</param>
public readonly record struct TriggerFile(string Path, long ChangedNanos, ulong Mark)
{
    /// <summary>Whether it changed later than another file. Paths break ties.</summary>
    public bool IsAfter(TriggerFile other) =>
        ChangedNanos != other.ChangedNanos
            ? ChangedNanos > other.ChangedNanos : string.CompareOrdinal(Path, other.Path) > 0;
}
