using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.State.Overlay;

internal sealed partial class RingState
{
    internal void Save(SnapshotWriter to) => to.AddOptional(_agreed, agreed =>
    {
        RingProposal rings = agreed.Installed!;
        to.AddView(agreed.View, []).Add(rings.Epoch).AddEach(rings.Rings, AddRing).Add(rings.Diameter)
            .Add(rings.Generation).Add(rings.Bound).AddEach(rings.Latencies, AddRing);

        void AddRing(IReadOnlyList<int> ring) => to.AddEach(ring, number => to.Add(number));
    });

    internal void Load(SnapshotReader from)
    {
        _current = _agreed = from.Optional(() => RingMap.Of(
            from.View([]),
            new RingProposal(from.Int64(), from.List(Ring), from.Int32())
            {
                Generation = from.Int64(),
                Bound = from.Int32(),
                Latencies = from.List(Ring),
            }));

        int[] Ring() => from.List(from.Int32);
    }
}
