using Swarm.Core.Views;
using Swarm.Simulation.ModelChecking;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>
/// Explores the message orders of one slot with four members for a few seconds. The simulator program explores them
/// exhaustively.
/// </summary>
public sealed class ExplorerTests
{
    [Theory]
    [InlineData(-1, AgreementMode.AllToAll)]
    [InlineData(0, AgreementMode.AllToAll)]
    [InlineData(1, AgreementMode.AllToAll)]
    [InlineData(3, AgreementMode.AllToAll)]
    [InlineData(-1, AgreementMode.Collector)]
    [InlineData(1, AgreementMode.Collector)]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public void The_first_moves_of_a_slot_never_decide_two_values(int byzantine, AgreementMode mode)
    {
        Explorer explorer = new(
            new ExplorerOptions { ByzantineRank = byzantine, Mode = mode, Restarts = byzantine < 0, States = 1_000 });

        Assert.Null(explorer.Run());
        Assert.True(explorer.Depth >= 3, $"only {explorer.Depth} moves deep");
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Tier", "Full")]
    public void An_unannounced_decision_survives_two_ballot_changes(int byzantine)
    {
        Explorer explorer = new(new ExplorerOptions
        {
            ByzantineRank = byzantine,
            Restarts = true,
            LastBallot = 2,
            IsAfterDecision = true,
            Limit = TimeSpan.FromMinutes(10),
        });

        Assert.Null(explorer.Run());
        Assert.True(explorer.IsComplete, "the time was up");
    }
}
