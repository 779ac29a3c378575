using Google.Protobuf.Collections;
using Swarm.Core;
using Swarm.Core.Scheduling;
using Raw = Swarm.Protocol.V1.PeerEnvelope.Types;

namespace Swarm.Agent.Wire;

/// <summary>Encodes and decodes bids.</summary>
internal static class BidCodec
{
    internal static Raw.Bid Write(PeerMessage.BidMade made)
    {
        Bid bid = made.Bid;
        Raw.Bid wire = new()
        {
            Epoch = bid.Epoch,
            Bucket = bid.Bucket,
            Number = bid.Number,
            Basis = bid.Basis,
            BudgetMilliCores = bid.BudgetMilliCores,
            IsPassedOver = made.IsPassedOver,
        };
        if (bid.FreeMemoryBytes is { } memory)
        {
            wire.FreeMemoryBytes = memory;
        }

        if (bid.FreeGpus is { } gpus)
        {
            wire.FreeGpus = gpus;
        }

        wire.BusyMicros.AddRange(bid.BusyMicros);
        ColumnsOf(wire).Write(bid.Items, item => (item.Activity, item.Attempt));
        Write(wire.MoveMicros, bid.Items, item => item.MoveMicros);
        Write(wire.RunMicros, bid.Items, item => item.RunMicros);
        Write(wire.ShipMicros, bid.Items, item => item.ShipMicros);
        return wire;
    }

    internal static PeerMessage.BidMade Read(Raw.Bid wire)
    {
        Bid bid = new(
            Checked.Count(wire.Epoch, "an epoch"),
            Checked.Count(wire.Bucket, "a bucket"),
            Checked.Count(wire.Number, "a bid's number"),
            wire.Basis,
            wire.BudgetMilliCores,
            ReadLanes(wire),
            ReadItems(wire))
        {
            FreeMemoryBytes = wire.HasFreeMemoryBytes ? Checked.Count(wire.FreeMemoryBytes, "free memory") : null,
            FreeGpus = wire.HasFreeGpus ? Checked.Count(wire.FreeGpus, "a number of free GPUs") : null,
        };
        return new PeerMessage.BidMade(bid, wire.IsPassedOver);
    }

    private static long[] ReadLanes(Raw.Bid wire) => wire.BusyMicros.Count <= Bid.MaxLanes
        ? [.. wire.BusyMicros.Select(micros => Checked.Count(micros, "a lane's busy time"))]
        : throw new FormatException($"a bid has {wire.BusyMicros.Count} lanes; {Bid.MaxLanes} are allowed");

    private static BidItem[] ReadItems(Raw.Bid wire)
    {
        (ActivityId Activity, Attempt Attempt)[] lines = ColumnsOf(wire).Read();
        BidItem[] items = new BidItem[lines.Length];
        for (int i = 0; i < items.Length; i++)
        {
            items[i] = new BidItem(
                lines[i].Activity,
                lines[i].Attempt,
                Checked.Count(At(wire.MoveMicros, i, lines.Length), "a time to move"),
                Checked.Count(At(wire.RunMicros, i, lines.Length), "a time to run"),
                Checked.Count(At(wire.ShipMicros, i, lines.Length), "a time to ship"));
        }

        return items;
    }

    // A constant column is written as one value, since most bids list many activities of one kind.
    private static void Write(RepeatedField<long> column, IReadOnlyList<BidItem> items, Func<BidItem, long> of)
    {
        bool isOne = true;
        for (int i = 1; isOne && i < items.Count; i++)
        {
            isOne = of(items[i]) == of(items[0]);
        }

        for (int i = 0; i < (isOne ? Math.Min(1, items.Count) : items.Count); i++)
        {
            column.Add(of(items[i]));
        }
    }

    private static long At(RepeatedField<long> column, int line, int lines)
    {
        if (column.Count == 1)
        {
            return column[0];
        }

        Checked.Columns(lines, column.Count);
        return column[line];
    }

    private static ActivityColumns ColumnsOf(Raw.Bid wire) =>
        new(wire.Campaigns, wire.Campaign, wire.Index, wire.Attempt);
}
