using Swarm.Core.Primitives;

namespace Swarm.Core.State.History;

internal sealed partial class RunHistory
{
    internal void Save(SnapshotWriter to) => to
        .AddSorted(_kinds, (kind, runs) => to
            .Add(kind.Campaign).Add(kind.Kind).Add(runs.Micros).Add(runs.RatioPermille).Add(runs.OutputBytes))
        .AddSorted(_outputBytes, (campaign, bytes) => to.Add(campaign).Add(bytes));

    internal void Load(SnapshotReader from)
    {
        from.Each(() => _kinds.Add(
            (from.Campaign(), from.Int32()), new KindStatistics(from.Int64(), from.Int64(), from.Int64())));
        from.Each(() => _outputBytes.Add(from.Campaign(), from.Int64()));
    }
}
