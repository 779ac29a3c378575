using Swarm.Core.Messages;
using Raw = Swarm.Protocol.V1.PoolEntry.Types;

namespace Swarm.Agent.Wire;

/// <summary>
/// Encodes and decodes a report of lost results. A malformed one is read as absent: agents that do not know the field
/// apply the entry, so all others must too.
/// </summary>
internal static class LostOutputCodec
{
    internal static Raw.LostOutputs? Write(IReadOnlyList<LostOutput>? lost) => lost is null ? null : new()
    {
        Index = { lost.Select(one => one.Producer) },
        Attempt = { lost.Select(one => one.Attempt.Number) },
        IsDenied = { lost.Select(one => one.IsDenied) },
    };

    internal static LostOutput[]? Read(Raw.LostOutputs? wire)
    {
        if (wire is not { Index.Count: <= LostOutput.MaxReported and var count }
            || wire.Attempt.Count != count || wire.IsDenied.Count != count || wire.Attempt.Any(number => number < 1))
        {
            return null;
        }

        return [.. wire.Index.Select((index, i) =>
            new LostOutput(index, new Attempt(wire.Attempt[i]), wire.IsDenied[i]))];
    }
}
