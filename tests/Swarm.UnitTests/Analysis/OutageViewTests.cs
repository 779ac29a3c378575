using Swarm.Agent.Control.Health;
using Swarm.Analysis.Findings;
using Swarm.Analysis.Traces;
using Swarm.Cli.Campaign;
using Swarm.Core.Queries;
using Swarm.Dashboard.Charts;
using Swarm.Dashboard.Display;
using Swarm.Dashboard.Pages;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Xunit;

namespace Swarm.UnitTests.Analysis;

/// <summary>Each view names what work waits for, and none blames the campaign.</summary>
public sealed class OutageViewTests
{
    private const string Until = "until 1970-01-01 00:00:01 UTC";
    private const string ForFile = $"waiting {Until} for agent 'scope': it has 'scope://frames'";
    private const string ForOutput = "no holder; waiting up to 259200 s for agent 'scope' before computing it again";

    private static readonly Outage s_scope = new(OutageKind.Agent, "scope", IsConfirmed: true);

    private readonly ScriptedCampaign _campaign = new();

    [Fact]
    public void An_expired_wait_names_the_agent_and_the_limit()
    {
        string expiry = s_scope.Expiry(TimeSpan.FromSeconds(90), "it is stopped");
        _campaign.Fail(Release("read", ForFile), expiry, code: ErrorCode.WaitExpired);

        Finding finding = Assert.Single(_campaign.Findings());

        Assert.Equal(
            ("wait-expired", "'read' failed: the wait for agent 'scope' expired", expiry),
            (finding.Rule, finding.Title, finding.Evidence));
        Assert.StartsWith("Bring agent 'scope' back", finding.NextSteps[1].Text);
    }

    [Fact]
    public void Readers_of_a_file_and_of_an_output_wait_alike()
    {
        _campaign.Add("next", Release("file", ForFile));
        _campaign.Mark(Release("output", ForOutput), ActivityState.Queued);
        _campaign.Now = 600;
        CampaignTrace trace = _campaign.Trace(ActivityState.Running);

        CampaignWait wait = Reported.Wait("file", 2, ForFile, "x", OlderTexts.OfNote(ForFile).Wait!);
        CampaignAnalysis analysis = CampaignAnalyzer.Analyze(trace, new() { Waits = [wait] });

        Assert.Equal("3 activities: 2 waiting, 1 created. Found 1 warning.", analysis.Summary);
        Assert.Equal($"'file' and 1 more wait for agent 'scope', the first {Until}", analysis.Findings[0].Title);
        Assert.Equal([(StateStyle.Waiting, 2), (StateStyle.Pending, 1)], StateCounts.Of(trace.Activities).Parts);
        Assert.All(AttemptSpan.AllOf(trace), span => Assert.False(span.IsWasted));
    }

    [Fact]
    public void Work_that_is_placed_at_an_absent_agent_or_runs_there_names_it()
    {
        _campaign.Begin(_campaign.Add("acquire"), "scope");
        int placed = _campaign.Mark(_campaign.Add("pub"), ActivityState.Queued);
        int orphan = _campaign.Mark(_campaign.Add("old"), ActivityState.Queued);
        Wait lease = OlderTexts.OfNote($"unreachable, waiting {Until}").Wait! with { Subject = "scope" };
        AnalysisContext context = new()
        {
            Waits = [Reported.Wait("acquire", 1, $"at scope: unreachable, waiting {Until}", "start scope", lease)],
            Explanations = new Dictionary<int, Explanation>
            {
                [placed] = Reported.Explanation(
                    "AbsentAgent|scope|no current member can run it while agent 'scope' is away"),
                [orphan] = Reported.Explanation(
                    "EvictedAgent|b|no current member can run it since agent 'b' was evicted: a: it is placed on 'b'"),
            },
        };

        Assert.Equal(
            [
                "Error 'old' is not starting: agent 'b' was evicted", $"Warning 'acquire' waits for scope {Until}",
                "Warning 'pub' is not starting: agent 'scope' is away",
            ],
            _campaign.Findings(ActivityState.Running, context).Select(one => $"{one.Severity} {one.Title}"));
    }

    [Fact]
    public void A_followed_campaign_prints_each_reason_once()
    {
        (ActivityState State, string Message, bool IsPrinted)[] events =
        [
            (ActivityState.Assigned, "", true), (ActivityState.Created, ForFile, true),
            (ActivityState.Queued, "", false), (ActivityState.Assigned, "", false),
            (ActivityState.StagingIn, "", false), (ActivityState.Created, ForFile, false),
            (ActivityState.Created, Outage.FullDisk.Note(0, "full"), true), (ActivityState.Running, "", true),
            (ActivityState.Failed, "exit code 1", true), (ActivityState.Queued, "", true),
        ];
        RepeatedTries tries = new();

        Assert.All(events, one => Assert.Equal(
            one.IsPrinted,
            tries.IsNews(new CampaignEvent(1, default, "x", one.State, 1, "a", 0, one.Message, RunFigures.None)
            {
                Facts = OlderTexts.OfMessage(ErrorCode.TransferFailed, one.Message),
            })));
    }

    [Theory]
    [InlineData(ActivityState.Created, ForFile, "Waiting")]
    [InlineData(ActivityState.Queued, ForFile, "Waiting")]
    [InlineData(ActivityState.Queued, "", "Queued")]
    [InlineData(ActivityState.Running, $"waiting {Until} for disk space: full", "Result waits")]
    [InlineData(ActivityState.Running, $"unreachable, waiting {Until}", "Running")]
    public void The_table_shows_the_wait(ActivityState state, string note, string text)
    {
        ActivitySummary row = new(0, "x", "", state, 1, "", 0, "", default, default, default, 0, [])
        {
            Facts = OlderTexts.OfNote(note),
        };

        Assert.Equal(text, CampaignReports.StateOf(row).Text);
    }

    [Fact]
    public async Task A_group_has_its_first_and_last_deadline_and_leads_to_its_campaign()
    {
        CampaignId id = CampaignId.New();
        (string, Stall) Ending(int second) => ("ann", new(
            "", new(id, 0), $"r{second}", s_scope.Note(second * 1_000_000L, "off"), "x",
            StatusFacts.Of(s_scope.WaitUntil(second * 1_000_000L)))
        {
            CampaignName = "src",
        });

        Swarm.Protocol.V1.HealthFinding found = Assert.Single(StateChecks.OfStalls([Ending(5), Ending(9), Ending(1)]));
        string what = found.What;
        CampaignSummary campaign = new("other", "src", ActivityState.Running, 3, 0, 0, 0, 0, 0, default, null, 1);
        string page = await Html.RenderAsync<CampaignsPage>(new CampaignsModel([campaign], default, "", "", "", 1)
        {
            Problems = [new("work", what, "x", false) { Campaign = found.CampaignId }],
            Stalled = new Dictionary<string, int> { ["other"] = 3 },
        });

        Assert.Equal(
            $"'r1' of src ({id}) and 2 more: waiting {Until} for agent 'scope': off "
            + "(the last of them waits until 1970-01-01 00:00:09 UTC)",
            what);
        Assert.Contains($"href=\"{Urls.Campaign(id.Text)}\"", page);
        Assert.Contains("3 stalled", page);
    }

    private int Release(string name, string message) => _campaign.Mark(
        _campaign.Begin(_campaign.Add(name), "a", state: ActivityState.StagingIn),
        ActivityState.Created,
        ErrorCode.InputMissing,
        message);
}
