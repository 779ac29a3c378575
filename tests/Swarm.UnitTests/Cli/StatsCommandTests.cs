using System.Text.Json;
using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.Cli.Insight;
using Swarm.Cli.Output;
using Swarm.Sdk;
using Swarm.UnitTests.Analysis;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>The output of <c>swarm campaign stats</c>.</summary>
public sealed class StatsCommandTests
{
    private readonly CapturedContext _cli = new();
    private readonly ScriptedCampaign _campaign = new();

    [Fact]
    public void The_text_shows_the_sums_and_cuts_long_tables_but_json_does_not()
    {
        _campaign.Fail(_campaign.Add("bad"), "exit code 1", seconds: 10);
        for (int i = 0; i < 30; i++)
        {
            _campaign.Succeed(_campaign.Add($"kind{i}"));
        }

        Write(null);
        Assert.Contains("31 total, 30 completed, 1 failed", _cli.Output, StringComparison.Ordinal);
        Assert.Contains("10 s (25% of the cumulative time)", _cli.Output, StringComparison.Ordinal);
        Assert.Contains("By step (the 25 with the most time of 31", _cli.Output, StringComparison.Ordinal);

        Write(null, OutputForm.Json);
        JsonElement json = _cli.Json;
        Assert.Equal(31, json.GetProperty("activities").GetProperty("total").GetInt32());
        Assert.Equal(
            json.GetProperty("cumulativeMicros").GetInt64(),
            json.GetProperty("kinds").EnumerateArray().Sum(kind => kind.GetProperty("cumulativeMicros").GetInt64()));
    }

    [Theory]
    [InlineData("=1+1", "\"'=1+1\"")]
    [InlineData(" +1", "\"' +1\"")]
    [InlineData("-1", "\"'-1\"")]
    [InlineData("@SUM(A1)", "\"'@SUM(A1)\"")]
    [InlineData("a;=1+1", "\"a;'=1+1\"")]
    [InlineData("\t=1\n=2", "\"\\x09=1\\x0a=2\"")]
    [InlineData("a,\"b\"", "\"a,\"\"b\"\"\"")]
    public void No_name_becomes_a_formula_or_a_further_cell(string name, string field)
    {
        _campaign.Succeed(_campaign.Add(name));

        Assert.All(["kinds", "attempts", "critical-path", "resources"], table =>
        {
            Write(table);
            string[] lines = _cli.Output.Split("\r\n", StringSplitOptions.RemoveEmptyEntries);
            Assert.Equal(2, lines.Length);
            Assert.StartsWith(field + ",", lines[1], StringComparison.Ordinal);
        });
    }

    [Theory]
    [InlineData("add --csv", "--to", "a.csv")]
    [InlineData("choose one", "--csv", "-o", "json")]
    [InlineData("does not exist", "--csv", "agents", "--to", "no-such-folder/a.csv")]
    [InlineData("critical-path", "last", "--csv", "jobs")]
    public async Task Wrong_options_are_refused_before_an_agent_is_needed(string remedy, params string[] options)
    {
        CliRunner cli = new();

        Assert.Equal(ExitCode.Usage, await cli.RunAsync(["campaign", "stats", .. options]));
        Assert.Contains(remedy, cli.Error, StringComparison.Ordinal);
    }

    private void Write(string? csv, OutputForm form = OutputForm.Table)
    {
        CampaignTrace trace = _campaign.Trace();
        StatsCommand.Write(
            new StatsCommand.Options("last", csv, null), trace, CampaignStatistics.Of(trace), _cli.Reset(form));
    }
}
