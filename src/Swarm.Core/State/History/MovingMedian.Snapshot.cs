using Swarm.Core.Primitives;

namespace Swarm.Core.State.History;

internal sealed partial class MovingMedian
{
    // Oldest first, so that the position in the ring buffer does not matter.
    internal void Save(SnapshotWriter to) =>
        to.AddEach(Enumerable.Range(_next - Count + capacity, Count), place => to.Add(_values[place % capacity]));

    internal void Load(SnapshotReader from) => from.Each(() => Add(from.Int64()));
}
