using Swarm.Model;
using Swarm.Sdk;
using Xunit;

namespace Swarm.UnitTests.Sdk;

/// <summary>A glob that would list 10 before 2 gets a warning before dispatch.</summary>
public sealed class GatherOrderTests
{
    private readonly Campaign _campaign = new("c");

    [Theory]
    [InlineData("cat parts/*/part", false, 100, true)]
    [InlineData("for d in \"./parts\"/*; do cat $d/part; done", false, 100, true)]
    [InlineData("cat parts/*/part", true, 100, false)]
    [InlineData("cat parts/*/part", false, 9, false)]
    [InlineData("cat parts/1/* other/*", false, 100, false)]
    public async Task A_glob_over_the_results_of_lines(string script, bool isInOrder, int max, bool isWarned)
    {
        Activity list = _campaign.Step("list").Bash("seq 12").Stdout("lines");
        Activity parts = _campaign.ForEachLine(
            "call", list.Output["lines"], (body, line) =>
                body.Step("one").Bash($"echo {line}").Stdout("part"), max: max);
        _campaign.Step("merge").Bash(script).Reads((isInOrder ? parts.InOrder() : parts).Output.As("parts"));

        IReadOnlyList<string> warnings = (await _campaign.FreezeAsync(default)).Warnings;

        Assert.Equal(isWarned ? 1 : 0, warnings.Count);
        Assert.All(warnings, warning => Assert.Contains("line 10 of 'call' before line 2; add .InOrder()", warning));
    }

    [Theory]
    [InlineData(9, false, "cat part*", false)]
    [InlineData(12, false, "cat part*", true)]
    [InlineData(12, true, "cat part*", false)]
    [InlineData(12, false, "echo $((2 * 3))", false)]
    public async Task A_glob_over_numbered_inputs(int count, bool isPadded, string script, bool isWarned)
    {
        Input[] parts =
        [
            .. Enumerable.Range(1, count)
                .Select(i =>
                    _campaign.Step($"make{i}").Bash("date").Stdout(isPadded ? $"part{i:00}" : $"part{i}").Output),
        ];
        _campaign.Step("merge").Bash(script).Reads(parts);

        IReadOnlyList<string> warnings = (await _campaign.FreezeAsync(default)).Warnings;

        Assert.Equal(isWarned ? 1 : 0, warnings.Count);
        Assert.All(warnings, warning => Assert.Contains("lists 'part10' before 'part2'", warning));
    }

    [Fact]
    public async Task Only_a_block_with_items_has_an_order()
    {
        _campaign.Step("plain").Bash("true").InOrder();

        CampaignInvalidException invalid =
            await Assert.ThrowsAsync<CampaignInvalidException>(() => _campaign.FreezeAsync(default));

        Assert.Contains("it has no items to order", invalid.Message);
    }
}
