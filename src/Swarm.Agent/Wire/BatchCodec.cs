using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Wire;

/// <summary>
/// Encodes and decodes batches. The order of assignments is preserved because it is voted on. Campaigns and winners are
/// stored once.
/// </summary>
internal static class BatchCodec
{
    internal static V1.Batch Write(Batch batch)
    {
        V1.Batch wire = new() { Proposer = batch.Proposer == default ? null : MembershipCodec.Write(batch.Proposer) };
        ColumnsOf(wire).Write(batch.Items, item => (item.Activity, item.Attempt));
        Dictionary<MemberKey, int> indexes = [];
        foreach (BatchItem item in batch.Items)
        {
            wire.Winner.Add(item.IsRevocation ? 0 : IndexOf(item.Winner, indexes, wire) + 1);
        }

        return wire;
    }

    internal static Batch Read(V1.Batch? wire)
    {
        V1.Batch batch = WireCheck.Required(wire, "a batch");
        if (batch.Index.Count > Batch.MaxItems)
        {
            throw new FormatException($"a batch has {batch.Index.Count} assignments; {Batch.MaxItems} are allowed");
        }

        (ActivityId Activity, Attempt Attempt)[] rows = ColumnsOf(batch).Read();
        WireCheck.Columns(rows.Length, batch.Winner.Count);
        MemberKey[] winners = [.. batch.Winners.Select(MembershipCodec.Read)];
        BatchItem[] items = new BatchItem[rows.Length];
        for (int i = 0; i < items.Length; i++)
        {
            MemberKey winner = batch.Winner[i] == 0 ? default : ActivityColumns.At(winners, batch.Winner[i] - 1);
            items[i] = new BatchItem(rows[i].Activity, rows[i].Attempt, winner);
        }

        return new Batch(items)
        {
            Proposer = batch.Proposer is null ? default : MembershipCodec.Read(batch.Proposer),
        };
    }

    private static ActivityColumns ColumnsOf(V1.Batch wire) =>
        new(wire.Campaigns, wire.Campaign, wire.Index, wire.Attempt);

    private static int IndexOf(MemberKey winner, Dictionary<MemberKey, int> indexes, V1.Batch wire)
    {
        if (!indexes.TryGetValue(winner, out int index))
        {
            index = indexes.Count;
            indexes.Add(winner, index);
            wire.Winners.Add(MembershipCodec.Write(winner));
        }

        return index;
    }
}
