using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

internal sealed partial class PoisonTaskTracker
{
    internal void Save(SnapshotWriter to) => to
        .AddSorted(_lost, (activity, processes) => to
            .Add(activity).AddEach(processes.OrderBy(key => key.Incarnation.Sequence), key => to.Add(key)))
        .AddEach(_suspects, activity => to.Add(activity));

    internal void Load(SnapshotReader from)
    {
        from.Each(() => _lost.Add(from.Activity(), [.. from.List(from.Key)]));
        _suspects.UnionWith(from.List(from.Activity));
    }
}
