using System.CommandLine;
using System.Text.Json;
using System.Text.RegularExpressions;
using Swarm.Cli;
using Swarm.Cli.Activity;
using Swarm.Cli.Help;
using Swarm.Cli.Output;
using Swarm.Protocol;
using Swarm.Protocol.V1;
using Swarm.UnitTests.Docs;
using Swarm.UnitTests.Sdk;
using Xunit;
using ActivityState = Swarm.Protocol.V1.ActivityState;
using Digest = Swarm.Model.Digest;
using ErrorCode = Swarm.Model.ErrorCode;
using OutputFile = Swarm.Model.OutputFile;

namespace Swarm.UnitTests.Cli;

/// <summary>The output and exit codes of complete command lines.</summary>
public sealed class CommandTests : IAsyncLifetime
{
    private FakeControl _agent = null!;

    public async ValueTask InitializeAsync()
    {
        _agent = await FakeControl.StartAsync();
        _agent.Campaign = Mosaic();
    }

    public async ValueTask DisposeAsync() => await _agent.DisposeAsync();

    [Theory]
    [InlineData("--nonsense", "--nonsense")]
    [InlineData("campaign explode", "'swarm campaign' has no command 'explode'.")]
    [InlineData("agent strat --name a", "'swarm agent' has no command 'strat'; did you mean 'start'?")]
    [InlineData("run x.cs", "'swarm' has no command 'run'; did you mean 'swarm campaign run'?")]
    [InlineData("x.cs", "did you mean 'swarm campaign run x.cs'?")]
    [InlineData("campaign status", "'swarm campaign' has no command 'status'; did you mean 'show'?")]
    [InlineData("campaign show --limit many", "many")]
    [InlineData("campaign list --output xml", "'xml' is not a value of --output; use one of table, json, quiet")]
    [InlineData("campaign list -n x", "a whole number")]
    [InlineData("agent stop --grace soon", "as a number")]
    [InlineData("campaign", "Required command")]
    [InlineData("completion fish", "fish")]
    public async Task Wrong_usage_says_what_is_wrong_and_where_help_is(string line, string word)
    {
        CliRunner swarm = new();

        int code = await swarm.RunAsync(line.Split(' '));

        Assert.Equal(2, code);
        Assert.Contains(word, swarm.Error);
        Assert.Contains("--help'", swarm.Error);
        Assert.Empty(swarm.Output);
    }

    [Theory]
    [InlineData("--help")]
    [InlineData("agent start --help")]
    [InlineData("campaign run --help")]
    [InlineData("--version")]
    [InlineData("completion bash")]
    [InlineData("completion zsh")]
    public async Task Help_exits_with_0(string line)
    {
        CliRunner swarm = new();

        Assert.Equal(0, await swarm.RunAsync(line.Split(' ')));
        Assert.NotEmpty(swarm.Output);
    }

    [Fact]
    public async Task No_help_shows_one_alias_for_two_options()
    {
        Terminal terminal = new(TextWriter.Null, TextWriter.Null, false, false);
        RootCommand root = SwarmCommands.Create(new CommandBinder(terminal, _ => null, TimeProvider.System));
        foreach (string path in CliReference.Commands(root).Select(HelpWithExamples.PathOf))
        {
            CliRunner swarm = new();
            await swarm.RunAsync([.. path.Split(' ').Skip(1), "--help"]);

            string[] names =
            [
                .. Regex.Matches(swarm.Output, @"^  (?:(-[^ ,\n]+)(?:, )?)+", RegexOptions.Multiline)
                    .SelectMany(row => row.Groups[1].Captures, (_, name) => $"{path} {name}"),
            ];
            Assert.Contains($"{path} --agent", names);
            Assert.Equal(names.Distinct(), names);
        }
    }

    [Fact]
    public async Task The_alias_a_means_all_after_agent_list_and_the_agent_before_it()
    {
        Assert.Equal(0, await new CliRunner().RunAsync("-a", _agent.Socket, "agent", "list", "-a"));
        Assert.Equal(2, await new CliRunner().RunAsync("agent", "list", "-a", _agent.Socket));
    }

    [Fact]
    public async Task Shell_completion_suggests_commands()
    {
        CliRunner swarm = new();

        Assert.Equal(0, await swarm.RunAsync("[suggest:17]", "swarm campaign ca"));
        Assert.Equal(["cancel"], swarm.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }

    [Theory]
    [InlineData("swarm campaign show ", "nightly", "last nightly")]
    [InlineData("swarm campaign show c", "nightly", "c1")]
    [InlineData("swarm campaign run x.cs --resume n", "nightly", "nightly")]
    [InlineData("swarm campaign show ", "two words", "last")]
    [InlineData("swarm campaign list --output ", "nightly", "json quiet table")]
    [InlineData("swarm campaign list --li", "nightly", "--limit")]
    [InlineData("swarm campaign run ", "nightly", "")]
    [InlineData("swarm campaign show --agent /no/such.sock ", "nightly", "")]
    [InlineData("swarm activity list --on h", "nightly", "hpc")]
    public async Task Shell_completion_suggests_names(string line, string campaign, string expected)
    {
        _agent.Campaign = new() { Summary = new() { Id = "c1", Name = campaign } };
        _agent.Agents = new() { Agents = { new Swarm.Protocol.V1.AgentEntry { Agent = "hpc" } } };
        CliRunner swarm = new(("SWARM_AGENT", _agent.Socket));

        Assert.Equal(0, await swarm.RunAsync($"[suggest:{line.Length}]", line));
        Assert.Equal(expected, swarm.Output.Replace('\n', ' ').Trim());
    }

    [Fact]
    public async Task No_agent_is_exit_3_with_the_command_that_starts_one()
    {
        CliRunner swarm = new(("XDG_STATE_HOME", _agent.Folder.FullName));

        Assert.Equal(3, await swarm.RunAsync("campaign", "list"));
        Assert.Contains("swarm agent start", swarm.Error);
        Assert.DoesNotContain("   at ", swarm.Error);
    }

    [Fact]
    public async Task A_campaign_is_shown_in_the_order_of_its_dependencies()
    {
        CliRunner swarm = new();

        Assert.Equal(0, await swarm.RunAsync("campaign", "show", "--agent", _agent.Socket));

        string[] activities =
        [
            .. swarm.Output.Split('\n').SkipWhile(text => !text.StartsWith("ACTIVITY")).Skip(1).Take(3),
        ];
        Assert.Equal(["take", "train", "select"], activities.Select(text => text.Split(' ')[0]));
        Assert.Contains("exit code 7", swarm.Output);
        Assert.Contains(Digest.Of("x"u8).ToString(), swarm.Output);
    }

    [Fact]
    public async Task Json_counts_match_between_show_and_list()
    {
        CliRunner show = new();
        CliRunner list = new();

        await show.RunAsync("campaign", "show", "--agent", _agent.Socket, "-o", "json");
        await list.RunAsync("campaign", "list", "--agent", _agent.Socket, "-o", "json");

        using JsonDocument shown = JsonDocument.Parse(show.Output);
        using JsonDocument listed = JsonDocument.Parse(list.Output);
        JsonProperty[] counts = [.. shown.RootElement.GetProperty("counts").EnumerateObject()];
        Assert.Equal(
            ["activities 3", "completed 2", "running 0", "failed 1", "skipped 0", "canceled 0"],
            counts.Select(count => $"{count.Name} {count.Value}"));
        Assert.All(counts, count => Assert.Equal(
            count.Value.GetInt64(), listed.RootElement[0].GetProperty(count.Name).GetInt64()));
    }

    [Fact]
    public async Task Json_output_lists_all_pages_of_published_files()
    {
        _agent.Campaign.NextPublished = 1000;
        _agent.Pages[1000] = new ShowCampaignReply { Published = { Mosaic().Published } };
        CliRunner programs = new();

        await programs.RunAsync("campaign", "show", "--agent", _agent.Socket, "-o", "json");

        using JsonDocument report = JsonDocument.Parse(programs.Output);
        Assert.Equal(2, report.RootElement.GetProperty("published").GetArrayLength());
    }

    [Fact]
    public async Task Show_prints_the_reason_of_each_failure()
    {
        _agent.Campaign.RootCause = "'a0' failed: boom m";
        _agent.Campaign.RootCauseActivity = "a0";
        _agent.Campaign.Activities.Clear();
        _agent.Campaign.Activities.Add(Enumerable.Range(0, 12).Select(i => new ActivitySummary
        {
            Index = i,
            Name = $"a{i}",
            State = ActivityState.Failed,
            Message = $"boom {(char)('m' + i)}",
        }));
        CliRunner people = new();
        CliRunner programs = new();

        await people.RunAsync("campaign", "show", "--agent", _agent.Socket);
        await programs.RunAsync("campaign", "show", "--agent", _agent.Socket, "-o", "json");

        Assert.Equal(
            Enumerable.Range(0, 10).Select(i => $"  boom {(char)('m' + i)}"),
            people.Output.Split('\n').Where(line => line.Contains("boom")));
        Assert.Contains("'a9' failed\n  boom v\n\n2 more failed in other ways", people.Output);
        using JsonDocument report = JsonDocument.Parse(programs.Output);
        Assert.Equal("boom x", report.RootElement.GetProperty("activities")[11].GetProperty("message").GetString());
    }

    [Fact]
    public async Task Watch_prints_events_and_exits_with_the_campaign_exit_code()
    {
        _agent.Changes.Add(Change(1, "take", ActivityState.Running));
        _agent.Changes.Add(Change(2, null, ActivityState.Failed));
        CliRunner swarm = new();

        Assert.Equal(1, await swarm.RunAsync("campaign", "watch", "c1", "--agent", _agent.Socket));
        Assert.Contains("take Running on hpc", swarm.Error);
        Assert.StartsWith("id", swarm.Output);
    }

    [Fact]
    public async Task Json_watch_prints_one_object_per_line()
    {
        _agent.Changes.Add(Change(1, "take", ActivityState.Running));
        _agent.Changes.Add(Change(2, null, ActivityState.Failed));
        CliRunner swarm = new();

        await swarm.RunAsync("campaign", "watch", "c1", "--from", "1", "--agent", _agent.Socket, "-o", "json");

        string line = Assert.Single(swarm.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        Assert.StartsWith("""{"campaign":"c1","number":2,""", line);
        Assert.Contains("\"activity\":null,\"state\":\"Failed\"", line);
    }

    [Fact]
    public async Task Quiet_list_prints_only_ids()
    {
        CliRunner swarm = new();

        Assert.Equal(0, await swarm.RunAsync("campaign", "list", "-a", _agent.Socket, "-o", "quiet"));
        Assert.Equal("c1\n", swarm.Output);
    }

    [Fact]
    public async Task A_refusal_is_one_line_with_its_exit_code()
    {
        _agent.Refusal = ErrorCode.UnknownCampaign;
        _agent.RefusalText = "No campaign is called 'x'. See 'swarm campaign list'.";
        CliRunner swarm = new();

        Assert.Equal(4, await swarm.RunAsync("campaign", "show", "x", "--agent", _agent.Socket));
        Assert.Equal("swarm: No campaign is called 'x'. See 'swarm campaign list'.\n", swarm.Error);
        Assert.Empty(swarm.Output);
    }

    [Theory]
    [InlineData("", ActivityState.Skipped, "'report' has not run: it is skipped.\n")]
    [InlineData("hpc", ActivityState.Completed, "")]
    public async Task Logs_report_that_an_activity_never_ran(string agent, ActivityState state, string expectedError)
    {
        _agent.Activities["report"] =
            new ActivityReply { Summary = new ActivitySummary { Name = "report", Agent = agent, State = state } };
        CliRunner swarm = new();

        Assert.Equal(0, await swarm.RunAsync("activity", "logs", "report", "-a", _agent.Socket));
        Assert.Equal(expectedError, swarm.Error);
        Assert.Empty(swarm.Output);
    }

    [Fact]
    public async Task Logs_say_that_an_empty_log_may_be_lost_with_the_outputs()
    {
        _agent.Activities["fit"] = new() { Summary = new() { Name = "fit", Agent = "hpc" } };
        _agent.Missing.Results.Add(new MissingResult { Activity = "fit", Agent = "hpc" });
        CliRunner swarm = new();

        Assert.Equal(0, await swarm.RunAsync("activity", "logs", "fit", "-a", _agent.Socket));
        Assert.Equal(
            "The outputs of 'fit' are lost at hpc, and no log is there: if it printed anything, that is lost too.\n",
            swarm.Error);
    }

    [Theory]
    [InlineData(ActivityState.Queued, true)]
    [InlineData(ActivityState.Completed, false)]
    public async Task A_followed_attempt_says_if_its_activity_runs_again(ActivityState state, bool runsAgain)
    {
        _agent.Activities["a"] = new() { Summary = new() { Name = "a", State = state } };
        _agent.Logs.Add(new() { Content = Google.Protobuf.ByteString.CopyFromUtf8("tick\n") });
        CliRunner swarm = new();

        Assert.Equal(0, await swarm.RunAsync("activity", "logs", "a", "-f", "--attempt", "1", "-a", _agent.Socket));
        Assert.Equal(runsAgain, swarm.Error.Contains("'a' runs again", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Followed_logs_tell_the_attempts_apart()
    {
        CampaignChange ran = new() { CampaignId = "c1", ActivityName = "a", Agent = "hpc" };
        _agent.Changes.AddRange(
        [
            new(ran) { Number = 1, Attempt = 1, State = ActivityState.Running },
            new(ran) { Number = 2, Attempt = 2, State = ActivityState.Running },
            new() { CampaignId = "c1", Number = 3, Activity = -1, State = ActivityState.Completed },
        ]);
        _agent.Logs.Add(new() { Content = Google.Protobuf.ByteString.CopyFromUtf8("tick\n") });
        CliRunner swarm = new();

        Assert.Equal(0, await swarm.RunAsync("campaign", "logs", "c1", "--follow", "-a", _agent.Socket));
        Assert.Equal(
            ["[a, attempt 2] tick", "[a] tick"], swarm.Output.Trim().Split('\n').Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Data_get_judges_its_results_by_the_state_before_the_download()
    {
        _agent.Campaign = new() { Summary = new() { Id = "c1", State = ActivityState.Running } };
        _agent.Shown = () => _agent.Campaign = new() { Summary = new() { Id = "c1", State = ActivityState.Completed } };
        CliRunner swarm = new();

        Assert.Equal(4, await swarm.RunAsync("data", "get", "c1", $"{_agent.Folder}/out", "-a", _agent.Socket));
        Assert.Contains("has not ended yet", swarm.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Swarm.Model.ErrorCode.InputMissing)]
    [InlineData(Swarm.Model.ErrorCode.TransferFailed)]
    public async Task Data_get_names_an_activity_whose_holder_is_lost_before_or_during_the_transfer(
        Swarm.Model.ErrorCode code)
    {
        _agent.Campaign = new() { Summary = new() { Id = "c1", State = ActivityState.Completed } };
        _agent.Listed.Activities.Add(
            new Swarm.Protocol.V1.ActivitySummary { Name = "scan", Agent = "b", State = ActivityState.Completed });
        _agent.Located.Files.Add(ModelCodec.Encode(new OutputFile("out.txt", 5, Digest.Of("hello"u8), false)));
        _agent.FetchFailure = code;
        CliRunner swarm = new();

        Assert.Equal(4, await swarm.RunAsync("data", "get", "c1", $"{_agent.Folder}/out", "-a", _agent.Socket));
        Assert.Contains("'scan' on b", swarm.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Data_put_and_get_round_trip()
    {
        string file = Path.Combine(_agent.Folder.FullName, "in.txt");
        string target = Path.Combine(_agent.Folder.FullName, "out.txt");
        await File.WriteAllTextAsync(file, "hello");
        Digest digest = Digest.Of("hello"u8);
        CliRunner put = new();
        CliRunner get = new();

        Assert.Equal(0, await put.RunAsync("data", "put", file, "-a", _agent.Socket, "-o", "quiet"));
        _agent.Located.Files.Add(ModelCodec.Encode(new OutputFile("out.txt", 5, digest, false)));
        string[] words = ["data", "get", digest.ToString(), target, "-a", _agent.Socket, "-o", "quiet"];
        Assert.Equal(0, await get.RunAsync(words));

        Assert.Equal(digest + "\n", put.Output);
        Assert.Equal(target + "\n", get.Output);
        Assert.Equal("hello", await File.ReadAllTextAsync(target));
    }

    [Fact]
    public async Task Locating_unknown_data_is_exit_4()
    {
        CliRunner swarm = new();

        Assert.Equal(4, await swarm.RunAsync("data", "locate", "c9/x", "-a", _agent.Socket));
        Assert.Contains("swarm campaign show", swarm.Error);
    }

    [Fact]
    public async Task A_missing_campaign_file_is_exit_2()
    {
        CliRunner swarm = new();

        Assert.Equal(2, await swarm.RunAsync("campaign", "run", "nowhere.cs", "-a", _agent.Socket));
        Assert.Contains("nowhere.cs", swarm.Error);
    }

    [Fact]
    public async Task Ca_init_refuses_an_invalid_owner_name()
    {
        CliRunner swarm = new(("XDG_DATA_HOME", _agent.Folder.FullName));

        Assert.Equal(2, await swarm.RunAsync("ca", "init", "--owner", "Ann"));
        Assert.Contains("'Ann' is not a valid name", swarm.Error);
        Assert.False(Directory.Exists(Path.Combine(_agent.Folder.FullName, "swarm")));
    }

    [Theory]
    [InlineData("train", "last", "train")]
    [InlineData("@3", "last", "@3")]
    [InlineData("c1/@3", "c1", "@3")]
    [InlineData("last train models", "last", "train models")]
    public void Selectors_name_an_activity(string words, string campaign, string activity)
    {
        ActivitySelector selector = ActivitySelector.Parse(words.Split(' ', 2));

        Assert.Equal(new ActivitySelector(campaign, activity), selector);
    }

    private static CampaignChange Change(long number, string? activity, ActivityState state) => new()
    {
        CampaignId = "c1",
        Number = number,
        Activity = activity is null ? -1 : 0,
        ActivityName = activity ?? "",
        State = state,
        Agent = activity is null ? "" : "hpc",
    };

    private static ShowCampaignReply Mosaic() => new()
    {
        Summary = new CampaignSummary
        {
            Id = "c1",
            Name = "mosaic",
            State = ActivityState.Failed,
            LastChange = 2,
            Activities = 3,
            Completed = 2,
            Failed = 1,
        },
        Activities =
        {
            new ActivitySummary { Index = 0, Name = "select", State = ActivityState.Failed, Parents = { 1, 2 } },
            new ActivitySummary { Index = 1, Name = "train", State = ActivityState.Completed, Parents = { 2 } },
            new ActivitySummary { Index = 2, Name = "take", State = ActivityState.Completed, StagedBytes = 9 },
        },
        RootCause = "activity 'select' failed: exit code 7; stderr ends: boom",
        Published =
        {
            new PublishedOutput
            {
                Activity = "train", Agent = "hpc", Path = "/data/model.json",
                File = ModelCodec.Encode(new OutputFile("model.json", 1, Digest.Of("x"u8), false)),
            },
        },
    };
}
