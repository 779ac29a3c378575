using Swarm.Core.Primitives;

namespace Swarm.Core.State.History;

internal sealed partial class FailureBackoff
{
    internal void Save(SnapshotWriter to) => to.AddSorted(_records, (agent, record) => to
        .Add(agent).Add(record.LastMicros)
        .AddSorted(record.Campaigns, (campaign, failures) => to.Add(campaign).Add(failures))
        .AddEach(record.Failing, campaign => to.Add(campaign)));

    internal void Load(SnapshotReader from) => from.Each(() =>
    {
        FailureRecord record = _records[from.Agent()] = new FailureRecord { LastMicros = from.Int64() };
        from.Each(() => record.Campaigns.Add(from.Campaign(), from.Int32()));
        record.Failing.UnionWith(from.List(from.Campaign));
    });
}
