using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.State.Decisions;

internal sealed partial class ProposerShares
{
    internal void Save(SnapshotWriter to) => to
        .AddSorted(_credits, (key, credit) => to.Add(key.Bucket).Add(key.Agent).Add(credit))
        .AddEach(_reports.Values, report => to
            .Add(report.Proposer).Add(report.Slot.Epoch).Add(report.Slot.Bucket).Add(report.Slot.Number)
            .Add(report.Ignored).Add(report.BrokerMicros));

    internal void Load(SnapshotReader from)
    {
        from.Each(() => _credits.Add((from.Int32(), from.Agent()), from.Int64()));
        from.Each(() =>
        {
            ShareViolation report =
                new(from.Key(), new Slot(from.Int64(), from.Int32(), from.Int64()), from.Int32(), from.Int64());
            _reports.Add(report.Proposer.Agent, report);
        });
    }
}
