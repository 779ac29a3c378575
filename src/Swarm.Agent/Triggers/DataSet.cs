using Swarm.Core.Messages;

namespace Swarm.Agent.Triggers;

/// <summary>What fires as a whole, as it was seen once: a file, a folder, or the files that share a stem.</summary>
/// <param name="Key">Its path or stem below the watched folder.</param>
/// <param name="Files">What a firing names for it; empty if it cannot be examined.</param>
internal sealed record DataSet(string Key, TriggerFile[] Files)
{
    /// <summary>Orders by the last change, oldest first.</summary>
    internal static Comparer<DataSet> ByAge { get; } = Comparer<DataSet>.Create((left, right) =>
        left.ChangedNanos != right.ChangedNanos
            ? left.ChangedNanos.CompareTo(right.ChangedNanos) : string.CompareOrdinal(left.Key, right.Key));

    /// <summary>Why it is incomplete; null if it is complete.</summary>
    internal string? Missing { get; init; }

    /// <summary>Why it is skipped, with the remedy; null if it is not.</summary>
    internal string? Fault { get; init; }

    /// <summary>Whether it is skipped as a link or a special file, which holds no data of its own.</summary>
    internal bool IsSpecial { get; init; }

    /// <summary>Whether one of its files changed after its marker.</summary>
    internal bool HasLateFiles { get; init; }

    /// <summary>A folder's mark with the trigger's own files, as releases up to 0.4.0 stored it.</summary>
    internal ulong? WholeMark { get; init; }

    internal bool IsUsable => Missing is null && Fault is null;

    private long ChangedNanos { get; } = Files.Length == 0 ? 0 : Files.Max(file => file.ChangedNanos);

    internal bool IsSameAs(DataSet other) =>
        (Missing, Fault) == (other.Missing, other.Fault) && Files.SequenceEqual(other.Files);
}
