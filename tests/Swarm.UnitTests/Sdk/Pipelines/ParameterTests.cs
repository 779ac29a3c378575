using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Xunit;
using static Swarm.UnitTests.Sdk.Pipelines.PipelineFolder;

namespace Swarm.UnitTests.Sdk.Pipelines;

/// <summary>Parameters are typed, and are checked before dispatch.</summary>
public sealed class ParameterTests : IDisposable
{
    private readonly PipelineFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_command_line_wins_over_the_file_and_that_over_the_default()
    {
        Campaign campaign = _folder.Start(new()
        {
            Arguments = ["--min-qual=-3", "--no-markdup", "--sizes", "1", "2", "--day", "monday", "--token", "s3cret"],
            Pipeline = new() { Values = new Dictionary<string, string[]> { ["min_qual"] = ["9"], ["rate"] = ["0.5"] } },
        });

        Assert.Equal(-3, campaign.Parameter("min_qual", "", 20));
        Assert.False(campaign.Parameter("markdup", "", true));
        Assert.Equal([1, 2], campaign.Parameter<int[]>("sizes", ""));
        Assert.Equal(DayOfWeek.Monday, campaign.Parameter<DayOfWeek>("day", ""));
        Assert.Equal(0.5, campaign.Parameter("rate", "", 1.0));
        Assert.Equal("s3cret", campaign.Parameter<string>("token", ""));
        Assert.Null(campaign.Parameter<UserFile?>("bed", "", null));

        campaign.Noop("n");
        Assert.Equal(
            ["min_qual=-3", "markdup=false", "sizes=1 2", "day=Monday", "rate=0.5", "token=***", "bed="],
            (await campaign.FreezeAsync(default)).Launch!.Parameters.Select(one => $"{one.Key}={one.Value}"));
    }

    [Theory]
    [InlineData("ordinal-ignore-case")]
    [InlineData("ordinal_ignore_case")]
    [InlineData("OrdinalIgnoreCase")]
    public void The_words_of_a_choice_may_be_separated(string text) => Assert.Equal(
        StringComparison.OrdinalIgnoreCase,
        _folder.Start(new() { Arguments = ["--mode", text] }).Parameter<StringComparison>("mode", ""));

    [Fact]
    public async Task All_wrong_values_are_reported_together()
    {
        Campaign campaign = _folder.Start(new()
        {
            Arguments = ["--rate", "0,5", "--inptu", "x", "--bed", "/no/such.bed", "--n", "1", "--n", "2", "--name"],
            CommandOptions = ["--id"],
        });
        campaign.Parameter("rate", "", 1.0);
        campaign.Parameter<UserFile>("input", "The sheet");
        campaign.Parameter<UserFile>("bed", "");
        campaign.Parameter("n", "", 0);
        campaign.Parameter("name", "", "x");
        campaign.Parameter("id", "", "x");

        string message = await RefusalOf(campaign);

        Assert.All(
            [
                "there is no parameter 'inptu'; did you mean 'input'?",
                "'rate' is '0,5'; give it a number such as 0.5",
                "'input' is missing (The sheet); give it with --input",
                "'bed' is '/no/such.bed', which does not exist",
                "'n' has 2 values",
                "'name' has no value",
                "'id' is also an option of the swarm command; write '-- --id VALUE'",
                "has 7 problems",
            ],
            (string expected) => Assert.Contains(expected, message, StringComparison.Ordinal));
    }

    [Fact]
    public void Using_a_missing_file_reports_its_parameter()
    {
        Campaign campaign = _folder.Start();
        UserFile input = campaign.Parameter<UserFile>("input", "The sheet");

        Assert.Contains(
            "'input' is missing",
            Assert.Throws<Swarm.Model.CampaignInvalidException>(() => campaign.ReadSheet(input)).Message,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("5m")]
    [InlineData("0s")]
    [InlineData("2d1h30m1s500ms")]
    public void The_help_shows_a_time_as_it_is_typed_and_explains_the_double_dash(string time)
    {
        string help = ParameterHelp.Of("c", [new("wait", "Wait", typeof(TimeSpan), false, DurationParser.Read(time))]);

        Assert.Contains($"(default: {time})", help);
        Assert.EndsWith("goes last, after '--': -- --output VALUE\n", help);
    }

    [Fact]
    public void The_help_lists_types_defaults_and_descriptions_within_80_columns() => Assert.Equal(
        """
        Parameters of c:
          --input PATH    The sheet (required)
          --[no-]markdup  Mark the reads that a library's amplification has duplicated,
                          and keep them (default: true)
          --sizes N...    Sizes (default: 1 2)

        """,
        ParameterHelp.Of(
            "c",
            [
                new("input", "The sheet", typeof(UserFile), true, null),
                new("markdup", "Mark the reads that a library's amplification has duplicated, and keep them",
                    typeof(bool), false, true),
                new("sizes", "Sizes", typeof(int[]), false, Enumerable.Range(1, 2).ToArray()),
            ]).Split("\nGive")[0]);
}
