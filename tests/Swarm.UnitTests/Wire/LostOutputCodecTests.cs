using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;
using Raw = Swarm.Protocol.V1.PoolEntry.Types;

namespace Swarm.UnitTests.Wire;

public sealed class LostOutputCodecTests
{
    [Fact]
    public void A_report_survives_a_round_trip_and_an_empty_one_is_not_absent()
    {
        LostOutput[] lost = [new(7, new Attempt(2), true), new(0, Attempt.First, false)];

        Assert.Equal(lost, LostOutputCodec.Read(LostOutputCodec.Write(lost)));
        Assert.Empty(LostOutputCodec.Read(LostOutputCodec.Write([]))!);
        Assert.Null(LostOutputCodec.Read(LostOutputCodec.Write(null)));
    }

    [Fact]
    public void A_malformed_or_oversize_report_is_absent()
    {
        LostOutput[] tooMany =
            [.. Enumerable.Repeat(new LostOutput(1, Attempt.First, false), LostOutput.MaxReported + 1)];

        Assert.Null(LostOutputCodec.Read(LostOutputCodec.Write(tooMany)));
        Assert.Null(LostOutputCodec.Read(new Raw.LostOutputs { Index = { 1 }, Attempt = { 1 } }));
        Assert.Null(LostOutputCodec.Read(new Raw.LostOutputs { Index = { 1 }, Attempt = { 0 }, IsDenied = { true } }));
    }
}
