using Swarm.Core.Primitives;

namespace Swarm.Core.State.History;

internal sealed partial class KindHistory
{
    internal void Save(SnapshotWriter to, bool hasSizes) => to.Add(MaxMemoryBytes).AddEach(_byAge, table =>
    {
        Key key = table.Key;
        to.Add(key.Owner).AddOptional(key.Campaign, name => to.Add(name)).Add(key.Kind.Name).Add(key.Kind.Plugin);
        table.Samples.Save(to, hasSizes);
    });

    internal void Load(SnapshotReader from, bool hasSizes)
    {
        MaxMemoryBytes = from.Int64();
        from.Each(() =>
            Touch(new Key(from.Text(), from.Optional(from.Text), (from.Text(), from.Text()))).Load(from, hasSizes));
    }
}
