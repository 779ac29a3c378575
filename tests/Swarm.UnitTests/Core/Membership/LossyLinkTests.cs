using Swarm.Simulation;
using Swarm.Simulation.Faults;
using Swarm.Simulation.FaultScenarios;
using Xunit;

namespace Swarm.UnitTests.Core.Membership;

/// <summary>Brief suspicions caused by lossy links remove no member.</summary>
public sealed class LossyLinkTests
{
    private const long HourMicros = 3_600_000_000;
    private const int Agents = 4;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait("Tier", "Full")]
    public void An_hour_of_30_percent_message_loss_removes_no_member(ulong seed)
    {
        FaultScenario poor = new("poor_links", Agents, 20, (_, _) => [new LinkFaults.Loss(0, HourMicros, 300)])
        {
            LastsMicros = HourMicros,
        };
        Simulator run = new(seed, poor.OptionsFor(seed));

        run.Run();

        Assert.Equal(run.Campaigns, run.Completed);
        Assert.Equal(0, run.Cuts);
    }
}
