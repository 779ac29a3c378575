using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

internal sealed partial class ReuseRecord
{
    internal void Save(SnapshotWriter to)
    {
        to.Add(Resumes ?? default).Add(OpenChecks).AddEach(Waiting, index => to.Add(index))
            .AddSorted(_checks, (index, check) => check.Save(to.Add(index)))
            .AddSorted(_origins, (index, origin) => origin.Save(to.Add(index)))
            .AddSorted(_provenance, (index, provenance) => to.Add(index).AddProvenance(provenance))
            .AddSorted(_reasons, (index, reason) => to.Add(index).Add(reason))
            .AddSorted(_replacedInputs, (index, inputs) => to
                .Add(index).AddSorted(inputs, (producer, outputs) => to.Add(producer).AddManifest(outputs)));
        foreach (HashSet<int> indexes in (HashSet<int>[])[_reusedLocally, _unverified, _demanded])
        {
            to.AddEach(indexes.Order(), index => to.Add(index));
        }
    }

    internal void Load(SnapshotReader from, CampaignGraph graph)
    {
        Resumes = from.Campaign() is { Text.Length: > 0 } resumed ? resumed : null;
        OpenChecks = from.Int32();
        from.Each(() => Waiting.Enqueue(from.Int32()));
        from.Each(() =>
        {
            int index = from.Int32();
            _checks[index] = ReuseCheck.Load(from, graph.Activities[index]);
        });
        from.Each(() => _origins.Add(from.Int32(), ResultOrigin.Load(from)));
        from.Each(() => _provenance.Add(from.Int32(), from.Provenance()));
        from.Each(() => _reasons.Add(from.Int32(), from.Text()));
        from.Each(() => _replacedInputs.Add(
            from.Int32(), from.List(() => (from.Int32(), from.Manifest())).ToDictionary()));
        foreach (HashSet<int> indexes in (HashSet<int>[])[_reusedLocally, _unverified, _demanded])
        {
            indexes.UnionWith(from.List(from.Int32));
        }
    }
}
