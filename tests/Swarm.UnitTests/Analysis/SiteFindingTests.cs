using Swarm.Analysis.Findings;
using Swarm.Analysis.Traces;
using Swarm.Model;
using Swarm.Sdk.Views;
using Xunit;

namespace Swarm.UnitTests.Analysis;

/// <summary>Outages, unlinks and quotas of linked sites are explained as such.</summary>
public sealed class SiteFindingTests
{
    private const string Hpc = "site:hpc";
    private const string NoAgent = "CapableAgent||no current member can run it: a: it has no plugin 'slurm'";
    private const string Full = "Site|hpc|it could go to site hpc, where 0 cores were free";
    private const string Removed = "UnlinkedSite|hpc|it cannot go to site hpc: it has removed the link";
    private const string TooLarge = "RefusingSite|hpc|it cannot go to site hpc: its quota is 2 cores";

    private readonly ScriptedCampaign _campaign = new();

    [Theory]
    [InlineData("site-unreachable", "site hpc was unreachable for too long")]
    [InlineData("site-unlinked", "site hpc was unlinked")]
    [InlineData("site-unlinked", "site hpc has removed the link")]
    [InlineData("site-quota", "at site hpc, the quota of 5 activities an hour is used up")]
    [InlineData("site-returned-work", "at site hpc, no agent can run it any more")]
    [InlineData("site-returned-work", "")]
    public void Work_that_came_back_is_charged_to_its_site(string rule, string message)
    {
        for (int i = 0; i < 10; i++)
        {
            _campaign.Succeed(_campaign.Requeue(_campaign.Add($"work-{i}"), Hpc, ErrorCode.JobLost, message));
        }

        Finding finding = Assert.Single(_campaign.Findings(ActivityState.Completed));

        Assert.Equal((rule, Severity.Warning, 10), (finding.Rule, finding.Severity, finding.WastedAttempts));
        Assert.Contains("'hpc'", finding.Title, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("site-unlinked", "site hpc was unlinked")]
    [InlineData("agent-lost", "")]
    public void Outputs_that_were_lost_with_a_site_lead_to_no_command_for_an_agent(string rule, string message)
    {
        int work = _campaign.Succeed(_campaign.Add("work"), Hpc);
        _campaign.Succeed(_campaign.Mark(work, ActivityState.Created, ErrorCode.InputMissing, message));

        Finding finding = Assert.Single(_campaign.Findings(ActivityState.Completed));

        Assert.Equal(rule, finding.Rule);
        Assert.StartsWith("Site 'hpc' ", finding.Title, StringComparison.Ordinal);
        Assert.Equal("swarm site list", string.Concat(finding.NextSteps.Select(step => step.Command)));
    }

    [Fact]
    public void An_activity_that_came_back_too_often_makes_the_site_a_root_cause()
    {
        const string Why = "site hpc was unreachable for too long";
        int work = _campaign.Requeue(_campaign.Add("work"), Hpc, ErrorCode.JobLost, Why);
        _campaign.Fail(work, $"requeued 9 times; last: {Why}", Hpc, ErrorCode.TooManyReleases);
        _campaign.Skip(_campaign.Add("merge", work));

        Finding finding = Assert.Single(_campaign.Findings());

        Assert.Equal(("site-unreachable", Severity.Error, 1), (finding.Rule, finding.Severity, finding.Blocked));
    }

    [Theory]
    [InlineData("site-unlinked", Severity.Error, Removed)]
    [InlineData("site-unlinked", Severity.Error, "UnlinkedSite|hpc|no site 'hpc' is linked")]
    [InlineData("site-unreachable", Severity.Warning, NoAgent, "UnreachableSite|hpc|site hpc is unreachable")]
    [InlineData(
        "site-unreachable", Severity.Warning,
        "UnreachableSite|hpc|it waits for an input at another site; site hpc was last heard 9 s ago and is unreachable")]
    [InlineData(
        "site-quota", Severity.Warning,
        "SiteQuota|hpc|it cannot go to site hpc before the next full hour: its hourly quota is used up")]
    [InlineData("site-refuses", Severity.Error, TooLarge)]
    [InlineData("no-capable-agent", Severity.Error, NoAgent, TooLarge)]
    [InlineData("site-busy", Severity.Info, NoAgent, "UnlinkedSite|far|site far has removed the link", Full)]
    [InlineData("agents-busy", Severity.Info, "Cores||a could run it and is busy", Removed)]
    public void A_queued_activity_waits_for_its_best_chance(string rule, Severity severity, params string[] reasons)
    {
        _campaign.Mark(_campaign.Add("work"), ActivityState.Queued);

        Finding finding = Assert.Single(Running("connected", reasons));

        Assert.Equal((rule, severity), (finding.Rule, finding.Severity));
    }

    [Theory]
    [InlineData("connected", "site-quota")]
    [InlineData("unreachable", "site-unreachable")]
    public void An_open_attempt_has_one_reason_for_its_delay(string state, string rule)
    {
        _campaign.Begin(_campaign.Add("work"), Hpc, state: ActivityState.StagingIn);
        Assert.Single(StallRule.Sample(_campaign.Trace(ActivityState.Running)));
        _campaign.Now = 300;

        Assert.Equal(rule, Assert.Single(Running(state, "SiteQuota|hpc|at site:hpc: the quota of 2 cores is in use")).Rule);
    }

    [Fact]
    public void An_attempt_at_an_unreachable_site_is_no_straggler()
    {
        for (int i = 0; i < 10; i++)
        {
            _campaign.Succeed(_campaign.Add($"work-{i}"), Hpc);
        }

        _campaign.Begin(_campaign.Add("work-10"), Hpc);
        _campaign.Now = 300;

        Assert.Equal("straggler", Assert.Single(Running("connected")).Rule);
        Assert.Equal("site-unreachable", Assert.Single(Running("unreachable")).Rule);
    }

    [Theory]
    [InlineData(Hpc, 60, "site-late-result")]
    [InlineData(Hpc, 7)]
    [InlineData("a", 60)]
    public void A_result_that_an_outage_held_up_is_noted(string agent, int arrival, params string[] rules)
    {
        int work = _campaign.Begin(_campaign.Add("work"), agent);
        TraceChange end = new(ScriptedCampaign.At(arrival), work, ActivityState.Completed)
        {
            Figures = new RunFigures(RunMicros: 5 * ScriptedCampaign.Second),
        };

        CampaignAnalysis analysis =
            CampaignAnalyzer.Analyze(_campaign.Trace(ActivityState.Running).With([end]), AnalysisContext.Empty);

        Assert.Equal(rules, analysis.Findings.Select(finding => finding.Rule));
    }

    private IReadOnlyList<Finding> Running(string state, params string[] reasons) => _campaign.Findings(
        ActivityState.Running,
        new AnalysisContext
        {
            Sites = [new SiteStatus("hpc", state, SiteQuota.Default, [])],
            Explanations = new Dictionary<int, Explanation> { [0] = Reported.Explanation(reasons) },
        });
}
