using System.Text.RegularExpressions;
using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.Cli.Campaign;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Swarm.UnitTests.Sdk;
using Xunit;
using V1 = Swarm.Protocol.V1;

namespace Swarm.UnitTests.Cli;

/// <summary>The live display and final summary of a campaign.</summary>
public sealed class CampaignOverviewTests
{
    private static readonly DateTimeOffset s_start = DateTimeOffset.UnixEpoch.AddDays(1);

    [Fact]
    public async Task A_summary_says_why_activities_were_canceled()
    {
        const string Why = "the campaign has stopped after 1 failure";
        await using FakeControl agent = await FakeControl.StartAsync();
        agent.Campaign = new V1.ShowCampaignReply
        {
            Summary = new() { Id = "c1", State = V1.ActivityState.Canceled, Activities = 1, Canceled = 1 },
            Activities = { Activity(0, "plot", Why) },
        };
        agent.Campaign.Activities[0].State = V1.ActivityState.Canceled;
        CliRunner line = new((AgentLocator.AgentVariable, agent.Socket));

        await line.RunAsync("campaign", "show", "c1");

        Assert.Matches($@"canceled\W+{Why}", line.Output);
    }

    [Theory]
    [InlineData("url:root://host//out/a", "root://host//out/a")]
    [InlineData("s3://bucket/a", "s3://bucket/a")]
    [InlineData("archive://a", "/data/a")]
    public async Task An_uploaded_output_is_listed_by_its_URL(string reference, string shown)
    {
        await using FakeControl agent = await FakeControl.StartAsync();
        V1.OutputFile file = Swarm.Protocol.ModelCodec.Encode(new OutputFile("a", 1, Digest.Of([]), false));
        agent.Campaign = new V1.ShowCampaignReply
        {
            Summary = new() { Id = "c1", State = V1.ActivityState.Completed, Activities = 1, Completed = 1 },
            Activities = { Activity(0, "send", "") },
            Published =
                { new V1.PublishedOutput { Agent = "hpc", Reference = reference, Path = "/data/a", File = file } },
        };
        CliRunner line = new((AgentLocator.AgentVariable, agent.Socket));

        await line.RunAsync("campaign", "show", "c1");

        Assert.Contains($"  {shown}  (1 B", line.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_long_campaign_ends_with_groups_each_failure_once_and_the_fetch_command()
    {
        await using FakeControl agent = await FakeControl.StartAsync();
        string path = "/data/" + new string('p', 300);
        agent.Campaign = new V1.ShowCampaignReply
        {
            Summary = new() { Id = "c1", State = V1.ActivityState.Failed, Activities = 61, Completed = 53, Failed = 8 },
            RootCause = $"'align-s53' failed: {Missing(53)}",
            RootCauseActivity = "align-s53",
            Published =
                { new V1.PublishedOutput { Agent = "hpc", Path = path,
                    File = Swarm.Protocol.ModelCodec.Encode(new OutputFile("p", 1, Digest.Of([]), false)) } },
            Activities =
            {
                Enumerable.Range(0, 60).Select(i => Activity(i, $"align-s{i}", i < 53 ? "" : Missing(i))),
                Activity(60, "plot", "exit code 2; stderr ends:\nno display"),
            },
        };
        agent.Campaign.Activities[60].CannotBeRecreated = true;
        agent.Changes.Add(
            new V1.CampaignChange
            {
                Number = 1,
                Activity = 60,
                ActivityName = "plot",
                State = V1.ActivityState.Failed,
                Message = agent.Campaign.Activities[60].Message
            });
        agent.Changes.Add(new V1.CampaignChange { Number = 2, Activity = -1, State = V1.ActivityState.Failed });
        CliRunner line = new((AgentLocator.AgentVariable, agent.Socket));

        Assert.Equal(ExitCode.Failed, await line.RunAsync("campaign", "watch", "c1"));

        Assert.Matches(@"align-\* +60 +53 +- +7 ", line.Output);
        Assert.DoesNotContain("align-s12", line.Output, StringComparison.Ordinal);
        Assert.Contains(
            """
            7 activities failed with the same error: 'align-s53', 'align-s54', 'align-s55', 'align-s56', 'align-s57' and 2 more. The first one:
              exit code 1; stderr ends:
                reading input
                s53.fq: not found
              workspace kept on hpc: /runs/53
              all output: swarm activity logs c1/align-s53
              reproduce: swarm activity debug c1/align-s53

            'plot' failed on hpc
            """,
            line.Output,
            StringComparison.Ordinal);
        Assert.DoesNotContain("debug c1/plot", line.Output, StringComparison.Ordinal);
        Assert.Single(Regex.Matches(line.Output + line.Error, "no display"));
        Assert.Contains("plot Failed: exit code 2\n", line.Error, StringComparison.Ordinal);
        Assert.Contains($"  {path}  (1 B on hpc)\n", line.Output, StringComparison.Ordinal);
        Assert.EndsWith("  swarm data get c1 results\n", line.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("exit code 1")]
    [InlineData("exit code 1 in line 1 (false)")]
    public async Task Silent_failures_of_two_steps_are_two_causes(string message)
    {
        await using FakeControl agent = await FakeControl.StartAsync();
        agent.Campaign = new V1.ShowCampaignReply
        {
            Summary = new() { Id = "c1", State = V1.ActivityState.Failed, Activities = 3, Failed = 3 },
            Activities =
                { Activity(0, "clean-s1", message), Activity(1, "fit", message), Activity(2, "clean-s2", message) },
        };
        CliRunner line = new((AgentLocator.AgentVariable, agent.Socket));

        await line.RunAsync("campaign", "show", "c1");

        Assert.Contains(
            "2 activities failed with the same error: 'clean-s1', 'clean-s2'.", line.Output, StringComparison.Ordinal);
        Assert.Contains("'fit' failed on hpc", line.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void The_steps_of_a_block_are_listed_before_later_steps()
    {
        (string Name, string Plugin, string Step)[] all =
        [
            ("clean", "shell", "clean"), ("fit.expand", "expand", "fit"), ("fit", "expand", "fit"),
            ("report", "shell", "report"), ("clean.up", "shell", "up"), ("fit.model.a", "shell", "model"),
            ("fit.inner.a", "expand", "inner"), ("fit.inner.a.deep.1", "shell", "deep"),
        ];
        CampaignDisplayState display = new(new CampaignReport(
            new CampaignSummary("c1", "c", ActivityState.Running, 0, 0, 0, 0, 0, 0, s_start, null, 0), [], "", []));

        display.SetSteps(new CampaignTrace(
            "c1", "c", [.. all.Select(one => new ActivityDefinition(one.Name, new(one.Step, one.Plugin), []))]));

        Assert.Equal(
            ["clean", "fit", "model", "inner", "deep", "report", "up"], display.Steps().Select(one => one.Step));
    }

    [Fact]
    public void A_table_that_is_too_wide_for_the_terminal_keeps_its_paths_whole()
    {
        using StringWriter output = new();
        Terminal terminal = new(output, TextWriter.Null, isInteractive: true, hasColors: false);
        terminal.Console.Profile.Width = 80;
        string path = "/data/" + new string('p', 100);

        new TableOutput(terminal)
            .Write(Report.OfList(Grid.Of([path], new Column<string>(
                "path", "path", text => Cell.Of(text), Rank: Rank.Whole))));

        Assert.Contains(path, output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_live_display_shows_why_a_row_failed_and_the_expected_end()
    {
        CampaignDisplayState display = new(new CampaignReport(
            new CampaignSummary("c1", "c", ActivityState.Running, 9, 0, 0, 0, 0, 0, s_start, null, 0), [], "", []));
        display.Apply(Change("fit-b", ActivityState.Running, RunFigures.None));
        display.Apply(Change("fit-c", ActivityState.Running, RunFigures.None));
        display.Apply(Change("reused", ActivityState.Completed, new RunFigures { IsReused = true }));
        display.Apply(Change("prepare", ActivityState.Completed, new RunFigures(RunMicros: 2_000_000)));
        display.ExpectedEnd = s_start.AddSeconds(19);
        display.Apply(Change("fit-a", ActivityState.Completed, new RunFigures(RunMicros: 10_000_000)));
        display.Apply(
            Change("bad", ActivityState.Failed, RunFigures.None) with { Message = "exit code 3; stderr ends:\nx" });
        using StringWriter output = new();
        Terminal terminal = new(output, TextWriter.Null, isInteractive: true, hasColors: false);
        terminal.Console.Profile.Width = 120;

        terminal.Console.Write(ProgressBoard.Draw(display, s_start.AddSeconds(4), 40));

        Assert.Null(RemainingTime.Describe(display.ExpectedEnd, s_start.AddSeconds(20)));
        Assert.Contains(
            $"about {Quantities.Duration(TimeSpan.FromSeconds(15))} left", output.ToString(), StringComparison.Ordinal);
        Assert.Matches("bad .*Failed.* exit code 3", output.ToString());
        Assert.Contains("Completed (reused)", output.ToString(), StringComparison.Ordinal);
    }

    private static string Missing(int sample) =>
        $"exit code 1; stderr ends:\nreading input\ns{sample}.fq: not found\nworkspace kept on hpc: /runs/{sample}";

    private static V1.ActivitySummary Activity(int index, string name, string message) => new()
    {
        Index = index,
        Name = name,
        Plugin = "shell",
        Agent = "hpc",
        State = message.Length == 0 ? V1.ActivityState.Completed : V1.ActivityState.Failed,
        Code = new V1.ErrorCode { Number = (int)(message.Length == 0 ? ErrorCode.None : ErrorCode.ExitCode) },
        Message = message,
        Facts = Swarm.Protocol.FactsCodec.Encode(OlderTexts.OfMessage(ErrorCode.ExitCode, message)),
    };

    private static CampaignEvent Change(string activity, ActivityState state, RunFigures cost) =>
        new(1, s_start, activity, state, 1, "hpc", ErrorCode.None, "", cost);
}
