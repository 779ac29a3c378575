using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

/// <summary>What the lease of an open attempt depends on. Times are in the log's working time.</summary>
/// <param name="EarlierMicros">Its age when its time limit began to count: staging, a batch queue, absences.</param>
/// <param name="AbsentSinceMicros">When its holder became unreachable; 0 once the holder has reported again.</param>
/// <param name="UntilMicros">The end of the lease of an absent holder.</param>
/// <param name="IsRestart">Whether the holder announced its latest absence.</param>
internal readonly record struct AttemptLease(
    long EarlierMicros, long AbsentSinceMicros, long UntilMicros, bool IsRestart)
{
    internal bool IsAbsent => AbsentSinceMicros > 0;

    internal static AttemptLease Load(SnapshotReader from) =>
        new(from.Int64(), from.Int64(), from.Int64(), from.Flag());

    internal void Save(SnapshotWriter to) =>
        to.Add(EarlierMicros).Add(AbsentSinceMicros).Add(UntilMicros).Add(IsRestart);
}
