using Swarm.Analysis.Findings;
using Swarm.Analysis.Prediction;
using Swarm.Analysis.Traces;
using Swarm.Model;
using Swarm.Sdk.Views;
using Xunit;

namespace Swarm.UnitTests.Analysis;

/// <summary>Stragglers and slow agents are found, and ordinary variation is not reported.</summary>
public sealed class AnomalyFindingTests
{
    private const long Second = ScriptedCampaign.Second;

    private readonly ScriptedCampaign _campaign = new();

    [Theory]
    [InlineData(10, 100, true)]
    [InlineData(10, 19, false)]
    [InlineData(0.1, 9, false)]
    public void A_straggler_is_far_slower_in_relative_and_absolute_terms(double usual, double slow, bool isFlagged)
    {
        Run(8, (_, _) => usual, "a");
        _campaign.Succeed(_campaign.Add("work-slow"), seconds: slow);

        Assert.Equal(isFlagged ? ["straggler"] : [], _campaign.Findings().Select(finding => finding.Rule));
    }

    [Fact]
    public void A_running_straggler_blocks_its_dependents()
    {
        Run(8, (_, _) => 10, "a");
        _campaign.Add("merge", _campaign.Begin(_campaign.Add("work-slow"), "a"));
        _campaign.Now += 60;

        Finding finding = Assert.Single(_campaign.Findings(ActivityState.Running));

        Assert.Equal("'work-slow' has run for 1 min, 6 times the median of 10 s over 8 runs", finding.Evidence);
        Assert.Equal((Severity.Warning, 1), (finding.Severity, finding.Blocked));
    }

    [Theory]
    [InlineData(100, 1000, "input is probably larger")]
    [InlineData(10, 100, "waited for I/O")]
    public void A_straggler_is_compared_with_its_kind(long cpuSeconds, long readMebibytes, string detail)
    {
        for (int i = 0; i < 6; i++)
        {
            _campaign.Succeed(_campaign.Add($"work-{i}"), seconds: 10, usage: new(10 * Second, 0, 100 << 20));
        }

        _campaign.Succeed(
            _campaign.Add("work-slow"), seconds: 100, usage: new(cpuSeconds * Second, 0, readMebibytes << 20));

        Assert.Contains(detail, Assert.Single(_campaign.Findings()).Details[^1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(6, 100, true)]
    [InlineData(6, 70, false)]
    [InlineData(2, 100, false)]
    public void A_single_activity_is_judged_by_other_campaigns(int runs, long highSeconds, bool isFlagged)
    {
        _campaign.Succeed(_campaign.Add("merge"), seconds: 100);
        AnalysisContext context = new()
        {
            Baselines = new Dictionary<ActivityKind, KindPrediction>
            {
                [new("merge", "shell")] = new(ScriptedCampaign.ModelOf(runs, 10 * Second, highSeconds * Second), null),
            },
        };

        Assert.Equal(isFlagged ? 1 : 0, _campaign.Findings(context: context).Count);
    }

    [Fact]
    public void A_large_input_is_no_straggler_but_a_small_one_that_runs_as_long_is()
    {
        foreach (int mebibytes in (int[])[10, 20, 30, 50, 80, 120])
        {
            _campaign.InputBytes = mebibytes << 20;
            _campaign.Succeed(_campaign.Add($"work-{mebibytes}"), seconds: mebibytes);
        }

        _campaign.InputBytes = 1000 << 20;
        _campaign.Begin(_campaign.Add("work-large"), "a");
        _campaign.InputBytes = 15 << 20;
        _campaign.Begin(_campaign.Add("work-small"), "a");
        _campaign.Now += 900;

        Assert.Equal(
            "'work-small' has run for 15 min, 60 times the 15 s that is expected for 15 MiB of input after 6 runs",
            Assert.Single(StragglerRule.Running(_campaign.Trace(ActivityState.Running), new())).Evidence);
    }

    [Fact]
    public void The_program_of_an_open_campaign_is_no_straggler()
    {
        _campaign.Program = ProgramState.Running;
        _campaign.Begin(_campaign.Add(ProgramActivity.Name), "a");
        _campaign.Now += 900;
        AnalysisContext context = new()
        {
            Baselines = new Dictionary<ActivityKind, KindPrediction>
            {
                [new(ProgramActivity.Name, "shell")] = new(ScriptedCampaign.ModelOf(6, Second, Second), null),
            },
        };

        Assert.Empty(StragglerRule.Running(_campaign.Trace(ActivityState.Running), context));
    }

    [Fact]
    public void An_agent_that_becomes_slower_is_one_finding_with_its_stragglers_under_it()
    {
        Run(30, (agent, round) => agent == "b" && round >= 20 ? 40 : 10, "a", "b", "c");

        Finding finding = Assert.Single(_campaign.Findings());

        Assert.Equal(("drifting-agent", "b", 10), (finding.Rule, finding.Agent, finding.Activities.Count));
        Assert.Equal(10, Assert.Single(finding.Consequences).Activities.Count);
    }

    [Fact]
    public void Work_that_grows_everywhere_is_no_drift()
    {
        Run(30, (_, round) => 10 + (2 * round), "a", "b");

        Assert.Empty(_campaign.Findings());
    }

    [Fact]
    public void An_agent_that_has_recovered_is_not_drifting()
    {
        Run(40, (agent, round) => agent == "b" && round is >= 15 and < 30 ? 18 : 10, "a", "b");

        Assert.Empty(_campaign.Findings());
    }

    [Fact]
    public void A_slow_agent_is_reported_unless_it_declares_its_speed()
    {
        Run(10, (agent, _) => agent == "c" ? 40 : 10, "a", "b", "c");
        AgentEntry declared = new("c", 1, "", "member", default, default, [], [], [], Resources.OneCore, 250, 0);

        Assert.Equal([("slow-agent", "c")], _campaign.Findings().Select(finding => (finding.Rule, finding.Agent)));
        Assert.Empty(_campaign.Findings(context: new AnalysisContext { Agents = [declared] }));
    }

    [Fact]
    public void Under_noise_a_doubling_is_mostly_found_and_a_steady_agent_is_rarely_blamed()
    {
        int Flagged(double factor) => Enumerable.Range(0, 100).Count(seed =>
        {
            Random random = new(seed);
            double Noise() => Math.Exp(0.3 * (Enumerable.Range(0, 12).Sum(_ => random.NextDouble()) - 6));
            ScriptedCampaign campaign = new();
            Run(campaign, 40, (agent, round) => 30 * Noise() * (agent == "b" && round >= 25 ? factor : 1), "a", "b",
                "c");
            return campaign.Findings().Any(finding => finding.Origin == FaultOrigin.Agent);
        });

        Assert.InRange(Flagged(1), 0, 3);
        Assert.InRange(Flagged(2), 90, 100);
    }

    private static void Run(
        ScriptedCampaign campaign, int rounds, Func<string, int, double> seconds, params string[] agents)
    {
        for (int round = 0; round < rounds; round++)
        {
            foreach (string agent in agents)
            {
                campaign.Succeed(campaign.Add($"work-{agent}{round}"), agent, seconds(agent, round));
            }
        }
    }

    private void Run(int rounds, Func<string, int, double> seconds, params string[] agents) =>
        Run(_campaign, rounds, seconds, agents);
}
