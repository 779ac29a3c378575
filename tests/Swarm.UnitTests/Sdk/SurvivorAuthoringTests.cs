using Swarm.Model;
using Swarm.Sdk;
using Xunit;

namespace Swarm.UnitTests.Sdk;

/// <summary>How an author says that an activity can run without some inputs.</summary>
public sealed class SurvivorAuthoringTests
{
    private readonly Campaign _campaign = new("survivors");
    private readonly Activity _one;

    public SurvivorAuthoringTests() => _one = _campaign.Step("one").Bash("true").Writes("d/row.txt");

    [Fact]
    public async Task Survivors_are_staged_in_folders_of_their_names_also_if_they_are_only_mentioned()
    {
        Activity two = _campaign.Step("two").Bash("true").Writes("row.txt");
        _campaign.Step("table").Bash("cat " + _one.Output["row.txt"].IfCompleted())
            .Reads([.. new[] { two }.Survivors()]);

        ActivitySpec table = (await _campaign.FreezeAsync(CancellationToken.None)).Graph.Activities[^1];

        Assert.Equal(
            [("activity://two", "two", true), ("activity://one/row.txt", "one/row.txt", true)],
            table.Inputs.Select(input => ($"{input.Ref}", input.Name, input.IsIfCompleted)));
        Assert.DoesNotContain("if-completed", table.Arguments[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("outside", "is not the output of an activity")]
    [InlineData("after", "but also needs 'one' to complete")]
    [InlineData("both", "but also needs 'one' to complete")]
    [InlineData("stdin", "which is its standard input")]
    [InlineData("image", "which is its image")]
    [InlineData("block", "its body has no results")]
    public async Task What_cannot_be_left_out_is_refused(string use, string problem)
    {
        Input row = _one.Output["row.txt"].IfCompleted();
        Activity table = _campaign.Step("table").Bash("true");
        _ = use switch
        {
            "outside" => table.Reads(new Input("hpc://x").IfCompleted()),
            "after" => table.Reads(row).After(_one),
            "both" => table.Reads(row, _one.Output.As("all")),
            "stdin" => table.Stdin(row),
            "image" => table.Reads(row).With(CommonOptions.Container, row.Reference),
            _ => _campaign.ForEachLine("each", _one.Output["row.txt"], (body, _) => body.Step("a").Bash("true"))
                .Survivors(),
        };

        CampaignInvalidException refusal =
            await Assert.ThrowsAsync<CampaignInvalidException>(() => _campaign.FreezeAsync(CancellationToken.None));

        Assert.Contains(problem, Assert.Single(refusal.Problems).What, StringComparison.Ordinal);
    }
}
