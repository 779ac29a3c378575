using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Protocol;
using Raw = Swarm.Protocol.V1.PoolEntry.Types;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Wire;

/// <summary>Encodes and decodes the offers and shapes of workers.</summary>
internal static class WorkerCodec
{
    internal static Raw.WorkersOffered Write(LogEntry.WorkersOffered offered) =>
        new() { Incarnation = offered.Incarnation.Sequence, Offer = Write(offered.Offer) };

    internal static LogEntry.WorkersOffered Read(Raw.WorkersOffered wire) =>
        new(new Incarnation(wire.Incarnation), Read(WireCheck.Required(wire.Offer, "an offer of workers")));

    internal static V1.WorkerOffer Write(WorkerOffer offer) => new()
    {
        Shapes = { offer.Shapes.Select(Write) },
        Total = ModelCodec.Encode(offer.Total),
        IsExclusive = offer.IsExclusive,
        Pending = { offer.Pending },
        Problems =
        {
            offer.Problems.Select(one => new V1.WorkerOffer.Types.Problem
            {
                Group = one.Group,
                Text = one.Text,
                IsSuspended = one.IsSuspended,
            }),
        },
    };

    internal static WorkerOffer Read(V1.WorkerOffer wire) => wire.Shapes.Count <= WorkerOffer.MaxShapes
        ? new WorkerOffer([.. wire.Shapes.Select(Read)], Read(wire.Total), wire.IsExclusive)
        {
            Problems =
            [
                .. wire.Problems.Take(WorkerOffer.MaxShapes).Select(one => one.HasIsSuspended
                    ? new GroupProblem(one.Group, one.Text, one.IsSuspended) : GroupProblem.Read(one.Group, one.Text)),
            ],
            Pending = [.. wire.Pending],
        }
        : throw new FormatException($"an offer has more than {WorkerOffer.MaxShapes} shapes of workers");

    internal static V1.WorkerShape Write(WorkerShape shape) => new()
    {
        Group = shape.Group,
        Resources = ModelCodec.Encode(shape.Resources),
        Owner = shape.Owner,
        IsShared = shape.IsShared,
        GetsSecrets = shape.GetsSecrets,
        GetsKeptData = shape.GetsKeptData,
        LifetimeMicros = shape.LifetimeMicros,
    };

    internal static WorkerShape Read(V1.WorkerShape wire) => new(wire.Group, Read(wire.Resources))
    {
        Owner = wire.Owner,
        IsShared = wire.IsShared,
        GetsSecrets = wire.GetsSecrets,
        GetsKeptData = wire.GetsKeptData,
        LifetimeMicros = WireCheck.NonNegative(wire.LifetimeMicros, "a worker's lifetime"),
    };

    internal static Resources Read(V1.Resources? wire) =>
        ModelCodec.Decode(WireCheck.Required(wire, "the size of workers")) is var amount
        && new Resources(0).FitsIn(amount) && amount.FitsIn(WorkerOffer.MaxTotal)
            ? amount : throw new FormatException("the size of workers is out of range");
}
