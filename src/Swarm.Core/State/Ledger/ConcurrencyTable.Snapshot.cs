using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

internal sealed partial class ConcurrencyTable
{
    internal void Save(SnapshotWriter to) => to.Add(Releases).Add(ReleasedSequence).Add(IsContended);

    /// <summary>Restores the history, after all open attempts have been counted.</summary>
    internal void Load(SnapshotReader from) =>
        (Releases, ReleasedSequence, IsContended) = (from.Int64(), from.UInt64(), from.Flag());
}
