using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

internal sealed partial class CheckpointTable
{
    internal void Save(SnapshotWriter to) => to.AddSorted(_activities, (index, history) => to
        .Add(index).AddOptional(history.Latest, latest => to.AddManifest(latest.Files).Add(latest.Inputs))
        .Add(history.HasAdvanced).AddEach(history.Superseded, files => to.AddManifest(files)));

    internal void Load(SnapshotReader from) => from.Each(() =>
    {
        History history = _activities[from.Int32()] = new History
        {
            Latest = from.Optional(() => new SavedCheckpoint(from.Manifest(), from.Digest())),
            HasAdvanced = from.Flag(),
        };
        from.Each(() => history.Superseded.Enqueue(from.Manifest()));
    });
}
