using Swarm.Simulation;
using Swarm.Simulation.Disasters;
using Swarm.Simulation.Faults;
using Xunit;

namespace Swarm.UnitTests.Core.Membership;

/// <summary>Brief suspicions caused by lossy links remove no member.</summary>
public sealed class PoorLinksTests
{
    private const long HourMicros = 3_600_000_000;
    private const int Agents = 4;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void An_hour_in_which_three_of_ten_messages_are_lost_costs_nobody_its_membership(ulong seed)
    {
        Disaster poor = new("poor_links", Agents, 20, (_, _) => [new LinkFaults.Loss(0, HourMicros, 300)])
        {
            LastsMicros = HourMicros,
        };
        Simulator run = new(seed, poor.OptionsFor(seed));

        run.Run();

        Assert.Equal(run.Campaigns, run.Completed);
        Assert.Equal(0, run.Cuts);
    }
}
