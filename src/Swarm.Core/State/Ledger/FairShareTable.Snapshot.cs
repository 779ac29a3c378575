using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

internal sealed partial class FairShareTable
{
    // The counts follow from the activities.
    internal void Save(SnapshotWriter to) => to.Add(BrokerMicros).Add(_turns).AddSorted(_campaigns, (id, found) => to
        .Add(id).Add(found.Own.ServedMicros).Add(found.Own.Turn).Add(found.Owner.ServedMicros).Add(found.Owner.Turn));

    /// <summary>Restores the turns, after all ready activities and open attempts have been counted.</summary>
    internal void Load(SnapshotReader from)
    {
        (BrokerMicros, _turns) = (from.Int64(), from.Int64());
        _changes = [];
        from.Each(() =>
        {
            (_, Account own, Account owner) = _campaigns[from.Campaign()];
            (own.ServedMicros, own.Turn) = (from.Int64(), from.Int64());
            (owner.ServedMicros, owner.Turn) = (from.Int64(), from.Int64());
        });
    }
}
