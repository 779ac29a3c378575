using Swarm.Core.Primitives;

namespace Swarm.Core.State.History;

internal sealed partial class KindSamples
{
    internal void Save(SnapshotWriter to)
    {
        Micros.Save(to);
        to.AddOptional(_memoryBytes, bytes => bytes.Save(to));
    }

    internal void Load(SnapshotReader from)
    {
        Micros.Load(from);
        _memoryBytes = from.Flag() ? new MovingMedian(Window) : null;
        _memoryBytes?.Load(from);
    }
}
