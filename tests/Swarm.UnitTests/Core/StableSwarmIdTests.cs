using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Model;
using Swarm.Simulation;
using Swarm.Simulation.Scheduling;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>A protocol version that adds no rule changes no simulated run, but does change a real swarm's id.</summary>
public sealed class StableSwarmIdTests
{
    private const int Latest = ProtocolVersion.Latest;
    private const int Next = Latest + 1;

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, false)]
    [InlineData(3, true)]
    public void A_seed_gives_the_same_run_under_the_next_protocol(ulong seed, bool hasSnapshots)
    {
        Simulator today = Run(seed, new() { HasSnapshots = hasSnapshots });
        Simulator later = Run(seed, new() { HasSnapshots = hasSnapshots, Protocol = Next });

        Assert.Equal((Latest, Next), (today.Protocol, later.Protocol));
        Assert.Equal((today.LogDigest, today.Steps, today.Messages), (later.LogDigest, later.Steps, later.Messages));
    }

    [Fact]
    public void With_a_real_id_the_next_protocol_gives_another_run() => Assert.NotEqual(
        Run(1, new() { HasRealId = true }).LogDigest, Run(1, new() { HasRealId = true, Protocol = Next }).LogDigest);

    [Theory]
    [InlineData(Latest)]
    [InlineData(Next)]
    public void A_batch_cluster_keeps_the_id_of_protocol_18(int protocol)
    {
        static Digest IdUnder(int protocol) => new BatchCluster(1, 1, 1, protocol).Queries.Swarm;

        Assert.Equal(IdUnder(18), IdUnder(protocol));
    }

    [Fact]
    public void A_real_log_cannot_carry_the_replacement()
    {
        LogBuilder log = new();
        log.Found("a", Next);
        LogEntry.Founded founded = (LogEntry.Founded)log.Log[0].Event;

        Assert.Equal(LogEntryCodec.Encode(founded), LogEntryCodec.Encode(founded with { ProtocolInId = Latest }));
    }

    private static Simulator Run(ulong seed, SimOptions options)
    {
        Simulator simulator = new(seed, options);
        simulator.Run();
        return simulator;
    }
}
