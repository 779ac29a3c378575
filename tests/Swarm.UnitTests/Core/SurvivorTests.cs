using System.Text;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Core.State.Sites;
using Swarm.Model;
using Swarm.Simulation;
using Xunit;
using static Swarm.Model.ActivityState;

namespace Swarm.UnitTests.Core;

/// <summary>The rules for an activity that runs over those of its inputs that succeeded.</summary>
public sealed class SurvivorTests
{
    private const int Table = 3;

    private static readonly ActivityOutcome s_failed =
        new ActivityOutcome.Failed(ErrorCode.ExitCode, "1", RunFigures.None);

    private static readonly ActivitySpec[] s_samples =
    [
        Step("trim"),
        Step("bad") with { Inputs = [Input("trim")] },
        Step("good"),
        Step("table") with
        {
            Arguments = ["cat", "activity://good/x", "activity://bad/x", "--in=activity://bad", "activity://bad2"],
            Inputs = [Input("good") with { IsIfCompleted = true }, Input("bad") with { IsIfCompleted = true }],
        },
        Step("plot") with { Inputs = [Input("table")] },
    ];

    private readonly LogBuilder _log = new();

    [Fact]
    public void The_reader_runs_without_a_skipped_input_and_the_campaign_still_fails()
    {
        _log.Found("a");
        CampaignRecord campaign = _log.Submit(CampaignOwner.Anonymous, null, s_samples);
        _log.Run(campaign.Graph, 0, s_failed);
        Assert.Equal([Failed, Skipped, Queued, Created, Created], States(campaign));

        Run(campaign, 2);

        ActivitySpec ordered = campaign.OrderOf(Table, Attempt.First).Spec;
        Assert.Equal([Input("good")], ordered.Inputs);
        Assert.Equal(["cat", "activity://good/x", "activity://bad2"], ordered.Arguments);
        Assert.Equal(("bad", "1"), (ordered.Environment["SWARM_MISSING"], ordered.Environment["SWARM_MISSING_COUNT"]));
        Run(campaign, Table, 4);
        Assert.Equal((Failed, 0), (campaign.State, campaign.RootCause));
    }

    [Fact]
    public void A_retry_runs_the_reader_and_its_readers_again_only_when_it_fills_the_gap()
    {
        CampaignRecord campaign = RunWithGap();

        _log.Read("a", new LogEntry.CampaignRetried(campaign.Graph.Id, []));
        _log.Run(campaign.Graph, 0, s_failed);
        Assert.Equal([Failed, Skipped, Completed, Completed, Completed], States(campaign));
        Assert.Equal(Failed, campaign.State);

        _log.Read("a", new LogEntry.CampaignRetried(campaign.Graph.Id, []));
        Run(campaign, 0, 1);
        Assert.Equal("'bad' was missing, and has now completed", campaign.RerunReason(Table));
        Assert.Equal("", campaign.OrderOf(Table, new Attempt(2)).Spec.Environment["SWARM_MISSING"]);
        Run(campaign, Table, 4);
        Assert.Equal(Completed, campaign.State);
    }

    [Theory]
    [InlineData(ProtocolVersion.UnreplacedResults, Skipped)]
    [InlineData(ProtocolVersion.UnreplacedResults - 1, Completed)]
    public void What_was_made_from_an_outdated_result_is_withdrawn_if_its_rerun_fails(int protocol, ActivityState plot)
    {
        CampaignRecord campaign = FillGap(protocol);

        _log.Run(campaign.Graph, Table, s_failed);

        Assert.Equal([Completed, Completed, Completed, Failed, plot], States(campaign).Take(5));
        Assert.Equal(plot == Completed, campaign.Activities[4].Outputs is not null);
    }

    [Fact]
    public void A_report_runs_without_a_withdrawn_result_until_a_retry_makes_it()
    {
        CampaignRecord campaign = FillGap(ProtocolVersion.Latest);

        _log.Run(campaign.Graph, Table, s_failed);
        Assert.Equal((Running, Queued), (campaign.State, campaign.Activities[5].State));
        Assert.Equal("plot", campaign.OrderOf(5, new Attempt(2)).Spec.Environment["SWARM_MISSING"]);
        Run(campaign, 5);
        Assert.Equal((Failed, Table), (campaign.State, campaign.RootCause));

        _log.Read("a", new LogEntry.CampaignRetried(campaign.Graph.Id, []));
        Run(campaign, Table, 4, 5);
        Assert.Equal(Completed, campaign.State);
    }

    [Fact]
    public void Canceling_the_campaign_during_the_rerun_withdraws_the_outdated_results_and_runs_nothing()
    {
        CampaignRecord campaign = FillGap(ProtocolVersion.Latest);

        _log.Read("a", new LogEntry.CampaignCanceled(campaign.Graph.Id, ""));

        Assert.Equal([Completed, Completed, Completed, Canceled, Canceled, Canceled], States(campaign));
        Assert.Equal(Canceled, campaign.State);
    }

    [Theory]
    [InlineData(false, Completed)]
    [InlineData(true, Skipped)]
    public void The_reader_of_a_lost_result_that_fails_stays_unless_an_input_changed(bool isFilled, ActivityState plot)
    {
        CampaignRecord campaign = RunWithGap();
        _log.Read(
            "a", new LogEntry.CampaignRetried(campaign.Graph.Id, []) { Lost = [new(Table, Attempt.First, true)] });
        if (isFilled)
        {
            Run(campaign, 0, 1);
        }
        else
        {
            _log.Run(campaign.Graph, 0, s_failed);
        }

        _log.Run(campaign.Graph, Table, s_failed);

        Assert.Equal((Failed, plot), (campaign.State, campaign.Activities[4].State));
    }

    [Theory]
    [InlineData(false, "")]
    [InlineData(true, "it ran without the output of 'bad'")]
    public void A_resumed_reader_is_reused_only_with_the_same_gaps(bool isFixed, string reason)
    {
        CampaignRecord first = RunWithGap();
        CampaignRecord second = _log.Submit(CampaignOwner.Anonymous, first.Graph.Id, s_samples);
        _log.End(
            (new ActivityId(second.Graph.Id, 2), Attempt.First),
            second.Activities[2].Holder,
            new ActivityOutcome.Succeeded(first.Activities[2].Outputs!, RunFigures.None));

        if (isFixed)
        {
            Run(second, 0, 1);
        }
        else
        {
            _log.Run(second.Graph, 0, s_failed);
        }

        Assert.Equal((reason, !isFixed), (second.RerunReason(Table), second.IsReuseCheck(Table)));
    }

    [Fact]
    public void A_canceled_producer_is_left_out_but_a_canceled_campaign_runs_nothing()
    {
        _log.Found("a");
        CampaignRecord some = _log.Submit(CampaignOwner.Anonymous, null, s_samples);
        CampaignRecord all = _log.Submit(CampaignOwner.Anonymous, null, s_samples);

        _log.Read("a", new LogEntry.ActivitiesCanceled(some.Graph.Id, [0, 2], ""));
        _log.Read("a", new LogEntry.CampaignCanceled(all.Graph.Id, ""));

        Assert.Equal([Canceled, Skipped, Canceled, Queued, Created], States(some));
        Assert.Equal("good bad", some.OrderOf(Table, Attempt.First).Spec.Environment["SWARM_MISSING"]);
        Assert.All(States(all), state => Assert.Equal(Canceled, state));
    }

    [Fact]
    public void Very_many_missing_names_are_cut_after_a_whole_name_and_counted()
    {
        _log.Found("a");
        ActivitySpec[] samples = [.. Enumerable.Range(0, 400).Select(i => Step($"{i}".PadLeft(127, 's')))];
        ActivitySpec table = Step("table") with
        {
            Inputs = [.. samples.Select(sample => Input(sample.Name) with { IsIfCompleted = true })],
        };
        CampaignRecord campaign = _log.Submit(CampaignOwner.Anonymous, null, [.. samples, table]);

        _log.Read("a", new LogEntry.ActivitiesCanceled(campaign.Graph.Id, [.. Enumerable.Range(0, 400)], ""));

        IReadOnlyDictionary<string, string> variables = campaign.OrderOf(400, Attempt.First).Spec.Environment;
        Assert.Equal(samples.Take(256).Select(sample => sample.Name), variables["SWARM_MISSING"].Split(' '));
        Assert.Equal("400", variables["SWARM_MISSING_COUNT"]);
    }

    [Fact]
    public void A_failure_hook_reads_the_survivors()
    {
        _log.Found("a");
        ActivitySpec hook = s_samples[Table] with { Hook = new ActivityHook(HookEvent.Failure) };
        CampaignRecord campaign = _log.Submit(CampaignOwner.Anonymous, null, [.. s_samples[..Table], hook]);

        _log.Run(campaign.Graph, 0, s_failed);
        Run(campaign, 2);

        IReadOnlyDictionary<string, string> variables = campaign.OrderOf(Table, Attempt.First).Spec.Environment;
        Assert.Equal(Queued, campaign.Activities[Table].State);
        Assert.Equal(("bad", "failure"), (variables["SWARM_MISSING"], variables[ActivityHook.EventVariable]));
    }

    [Fact]
    public void A_failure_hook_names_a_canceled_activity()
    {
        _log.Found("a");
        ActivitySpec hook = s_samples[Table] with { Hook = new ActivityHook(HookEvent.Failure) };
        CampaignRecord campaign = _log.Submit(CampaignOwner.Anonymous, null, [.. s_samples[..Table], hook]);

        _log.Read("a", new LogEntry.ActivitiesCanceled(campaign.Graph.Id, [1], ""));
        Run(campaign, 0, 2);

        Assert.Equal("bad", campaign.OrderOf(Table, Attempt.First).Spec.Environment[ActivityHook.ActivityVariable]);
    }

    [Fact]
    public void A_linked_site_gets_an_ordinary_activity_without_the_missing_input()
    {
        CampaignRecord campaign = RunWithGap();
        Delegation delegation = new(CampaignId.Parse("lab-1"), "hpc", campaign.OrderOf(Table, Attempt.First));

        CampaignGraph there = delegation.ToCampaign(
            new Dictionary<int, ProvidedOutputs> { [0] = new(campaign.Activities[2].Outputs!, null) });

        Assert.Equal([("good", false)], there.Activities[^1].Inputs.Select(input => (input.Name, input.IsIfCompleted)));
        Assert.Equal("bad", there.Activities[^1].Environment["SWARM_MISSING"]);
    }

    [Fact]
    public void An_older_protocol_skips_the_reader()
    {
        _log.Found("a", ProtocolVersion.Pipelines - 1);
        CampaignRecord campaign = _log.Submit(CampaignOwner.Anonymous, null, s_samples);

        _log.Run(campaign.Graph, 0, s_failed);

        Assert.Equal([Failed, Skipped, Queued, Skipped, Skipped], States(campaign));
    }

    [Fact]
    [Trait("Tier", "Full")]
    public void The_rules_hold_under_faults_with_snapshots_resumes_blocks_and_lost_results()
    {
        (int gaps, int filled) = (0, 0);
        for (ulong seed = 1; seed <= 8; seed++)
        {
            Simulator simulator = new(seed, new SimOptions
            {
                HasSurvivors = true,
                HasSnapshots = seed > 4,
                IsDynamic = seed % 4 == 1,
                IsResuming = seed % 4 == 2,
                IsRemaking = seed % 4 == 3,
            });
            simulator.Run();
            (gaps, filled) = (gaps + simulator.Survivors.Gaps, filled + simulator.Survivors.Filled);
        }

        Assert.True(gaps > 0 && filled > 0, $"{gaps} attempts lacked an input, and {filled} got one later");
    }

    private static ActivitySpec Step(string name) =>
        new() { Name = name, Plugin = "noop", Outputs = [new DataRef.Relative("x")] };

    private static ActivityInput Input(string producer) => new(new DataRef.Output(producer, "x"), producer);

    private static IEnumerable<ActivityState> States(CampaignRecord campaign) =>
        campaign.Activities.ToArray().Select(one => one.State);

    private CampaignRecord RunWithGap()
    {
        _log.Found("a");
        CampaignRecord campaign = _log.Submit(CampaignOwner.Anonymous, null, s_samples);
        _log.Run(campaign.Graph, 0, s_failed);
        Run(campaign, 2, Table, 4);
        return campaign;
    }

    // The table has to run again, while the plot and a report on it still have their results.
    private CampaignRecord FillGap(int protocol)
    {
        _log.Found("a", protocol);
        ActivitySpec report = Step("report") with { Inputs = [Input("plot") with { IsIfCompleted = true }] };
        CampaignRecord campaign = _log.Submit(CampaignOwner.Anonymous, null, [.. s_samples, report]);
        _log.Run(campaign.Graph, 0, s_failed);
        Run(campaign, 2, Table, 4, 5);
        _log.Read("a", new LogEntry.CampaignRetried(campaign.Graph.Id, []));
        Run(campaign, 0, 1);
        return campaign;
    }

    // Each run writes other content.
    private void Run(CampaignRecord campaign, params int[] indexes)
    {
        foreach (int index in indexes)
        {
            OutputFile file = new("x", 1, Digest.Of(Encoding.UTF8.GetBytes($"{_log.Log.Count}")), false);
            _log.Run(campaign.Graph, index, new ActivityOutcome.Succeeded(OutputManifest.Of([file]), RunFigures.None));
        }
    }
}
