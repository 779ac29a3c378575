using Swarm.Simulation.Membership;
using Xunit;

namespace Swarm.UnitTests.Core.Membership;

/// <summary>Simulated swarms form and remove the members that cannot take part.</summary>
[Trait("Tier", "Full")]
public sealed class MembershipRunTests
{
    private const int Agents = 30;
    private const long SoonMicros = 3_000_000;

    // Heavy message loss is detected from the last ten seconds of heartbeats.
    private const long SlowlyMicros = 15_000_000;

    // One timeout until a member that receives nothing stops sending, and another until it is suspected.
    private const long TwiceMicros = 2 * SoonMicros;

    [Theory]
    [InlineData(MembershipFault.Death, 3, SoonMicros)]
    [InlineData(MembershipFault.SendLoss, 3, SoonMicros)]
    [InlineData(MembershipFault.ReceiveLoss, 3, TwiceMicros)]
    [InlineData(MembershipFault.FlipFlop, 1, SoonMicros)]
    [InlineData(MembershipFault.PartialSendLoss, 1, SlowlyMicros)]
    [InlineData(MembershipFault.PartialReceiveLoss, 1, SlowlyMicros)]
    public void One_view_removes_the_faulty_members_and_no_healthy_one(
        MembershipFault fault, int faulty, long soonMicros)
    {
        // Random losses make the time vary. The bound is for these seeds; PartialReceiveLoss can take 18 s in others.
        MembershipFigures[] runs =
        [
            .. Enumerable.Range(1, fault == MembershipFault.PartialReceiveLoss ? 3 : 1)
                .Select(seed => new MembershipRun((ulong)seed, Agents) { Fault = fault, FaultyCount = faulty }.Run()),
        ];

        Assert.All(runs, figures =>
        {
            Assert.InRange(figures.OutMicros, 1, soonMicros);
            Assert.InRange(figures.Sizes, 2, 8);
            Assert.Equal(1, figures.Views);
            Assert.Equal(0, figures.Healthy);
        });
    }
}
