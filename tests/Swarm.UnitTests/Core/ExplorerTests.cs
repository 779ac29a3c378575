using Swarm.Core.Views;
using Swarm.Simulation.Exploring;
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
    public void The_first_moves_of_a_slot_decide_one_way(int liar, AgreementMode mode)
    {
        Explorer explorer = new(new ExplorerOptions { Liar = liar, Mode = mode, Restarts = liar < 0, States = 1_000 });

        Assert.Null(explorer.Run());
        Assert.True(explorer.Depth >= 3, $"only {explorer.Depth} moves deep");
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_decision_that_nobody_heard_of_is_the_only_one_two_ballots_later(int liar)
    {
        Explorer explorer = new(new ExplorerOptions
        {
            Liar = liar,
            Restarts = true,
            LastBallot = 2,
            IsAfterDecision = true,
            Limit = TimeSpan.FromMinutes(10),
        });

        Assert.Null(explorer.Run());
        Assert.True(explorer.IsComplete, "the time was up");
    }
}
