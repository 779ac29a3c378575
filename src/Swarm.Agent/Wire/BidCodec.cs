using Google.Protobuf.Collections;
using Swarm.Core.Messages;
using Raw = Swarm.Protocol.V1.PeerEnvelope.Types;

namespace Swarm.Agent.Wire;

/// <summary>Encodes and decodes bids.</summary>
internal static class BidCodec
{
    internal static Raw.Bid Write(PeerMessage.BidSubmitted message)
    {
        Bid bid = message.Bid;
        Raw.Bid wire = new()
        {
            Epoch = bid.Epoch,
            Bucket = bid.Bucket,
            Number = bid.Number,
            Basis = bid.Basis,
            BudgetMilliCores = bid.BudgetMilliCores,
            IsPassedOver = message.IsPassedOver,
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

    internal static PeerMessage.BidSubmitted Read(Raw.Bid wire)
    {
        Bid bid = new(
            WireCheck.NonNegative(wire.Epoch, "an epoch"),
            WireCheck.NonNegative(wire.Bucket, "a bucket"),
            WireCheck.NonNegative(wire.Number, "a bid's number"),
            wire.Basis,
            wire.BudgetMilliCores,
            ReadLanes(wire),
            ReadItems(wire))
        {
            FreeMemoryBytes =
                wire.HasFreeMemoryBytes ? WireCheck.NonNegative(wire.FreeMemoryBytes, "free memory") : null,
            FreeGpus = wire.HasFreeGpus ? WireCheck.NonNegative(wire.FreeGpus, "a number of free GPUs") : null,
        };
        return new PeerMessage.BidSubmitted(bid, wire.IsPassedOver);
    }

    private static long[] ReadLanes(Raw.Bid wire) => wire.BusyMicros.Count <= Bid.MaxLanes
        ? [.. wire.BusyMicros.Select(micros => WireCheck.NonNegative(micros, "a lane's busy time"))]
        : throw new FormatException($"a bid has {wire.BusyMicros.Count} lanes; {Bid.MaxLanes} are allowed");

    private static BidItem[] ReadItems(Raw.Bid wire)
    {
        (ActivityId Activity, Attempt Attempt)[] rows = ColumnsOf(wire).Read();
        BidItem[] items = new BidItem[rows.Length];
        for (int i = 0; i < items.Length; i++)
        {
            items[i] = new BidItem(
                rows[i].Activity,
                rows[i].Attempt,
                WireCheck.NonNegative(At(wire.MoveMicros, i, rows.Length), "a time to move"),
                WireCheck.NonNegative(At(wire.RunMicros, i, rows.Length), "a time to run"),
                WireCheck.NonNegative(At(wire.ShipMicros, i, rows.Length), "a time to ship"));
        }

        return items;
    }

    // A constant column is written as one value, since most bids list many activities of one kind.
    private static void Write(RepeatedField<long> column, IReadOnlyList<BidItem> items, Func<BidItem, long> of)
    {
        bool isConstant = true;
        for (int i = 1; isConstant && i < items.Count; i++)
        {
            isConstant = of(items[i]) == of(items[0]);
        }

        for (int i = 0; i < (isConstant ? Math.Min(1, items.Count) : items.Count); i++)
        {
            column.Add(of(items[i]));
        }
    }

    private static long At(RepeatedField<long> column, int row, int rows)
    {
        if (column.Count == 1)
        {
            return column[0];
        }

        WireCheck.Columns(rows, column.Count);
        return column[row];
    }

    private static ActivityColumns ColumnsOf(Raw.Bid wire) =>
        new(wire.Campaigns, wire.Campaign, wire.Index, wire.Attempt);
}
