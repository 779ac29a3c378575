using Swarm.Analysis.Findings;
using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.Model;
using Swarm.Sdk;
using Xunit;

namespace Swarm.UnitTests.Analysis;

/// <summary>
/// Failures are grouped by cause, attributed to an activity or an agent, and ordered by their effect.
/// </summary>
public sealed class FailureFindingTests
{
    private const string NotFound = "exit code 127; stderr ends:\nsh: 1: bwa: not found";
    private const long Second = ScriptedCampaign.Second;

    private readonly ScriptedCampaign _campaign = new();

    [Theory]
    [InlineData("shell", "a", false)]
    [InlineData("shell", "site:hpc", false)]
    [InlineData("slurm", "a", true)]
    public void A_batch_system_is_named_only_if_one_was_used(string plugin, string agent, bool isNamed)
    {
        ScriptedCampaign campaign = new() { Plugin = plugin };
        campaign.Requeue(campaign.Add("lost"), agent, ErrorCode.JobLost, "gone");
        campaign.Fail(campaign.Add("refused"), "no", agent, ErrorCode.PluginRefused);
        campaign.Begin(campaign.Add("slow"), agent, state: ActivityState.StagingIn);
        campaign.Now = 300;

        Assert.Equal(
            [isNamed, isNamed, isNamed],
            campaign.Findings(ActivityState.Running).Select(finding => finding.NextSteps.Select(step => step.Text)
                .Append(finding.Title).Any(text => text.Contains("batch", StringComparison.Ordinal))));
    }

    [Fact]
    public void A_campaign_without_trouble_has_no_findings()
    {
        _campaign.Succeed(_campaign.Add("a"));
        _campaign.Reuse(_campaign.Add("b"));

        CampaignAnalysis analysis =
            CampaignAnalyzer.Analyze(_campaign.Trace(ActivityState.Completed), AnalysisContext.Empty);

        Assert.Empty(analysis.Findings);
        Assert.Equal("2 activities: 2 completed (1 reused). No problems were found.", analysis.Summary);
    }

    [Fact]
    public void The_cause_that_blocks_most_comes_first_with_its_consequences_under_it()
    {
        int minor = _campaign.Fail(_campaign.Add("minor"), "exit code 1");
        int fetch = _campaign.Fail(_campaign.Add("fetch"), "'x' does not exist", code: ErrorCode.InputMissing);
        int[] aligns = [.. Enumerable.Range(0, 6).Select(i => _campaign.Skip(_campaign.Add($"align-{i}", fetch)))];
        _campaign.Skip(_campaign.Add("merge", [.. aligns, minor]));

        IReadOnlyList<Finding> findings = _campaign.Findings();

        Assert.Equal(
            [("F1", "missing-input", 7), ("F2", "exit-code", 1)],
            findings.Select(one => (one.Id, one.Rule, one.Blocked)));
        Assert.Equal("7 activities were skipped: 6 of align-*, merge", Assert.Single(findings[0].Consequences).Text);
    }

    [Fact]
    public void Messages_that_differ_only_in_numbers_and_sample_names_are_one_finding()
    {
        foreach (string sample in new[] { "liver", "lung", "s3" })
        {
            _campaign.Fail(
                _campaign.Add($"align-{sample}"), $"exit code 1; stderr ends:\n{sample}.fq:{sample.Length}: bad read");
        }

        _campaign.Fail(_campaign.Add("align-skin"), "exit code 1; stderr ends:\nindex is truncated");

        Assert.Equal([3, 1], _campaign.Findings().Select(finding => finding.Activities.Count));
    }

    [Fact]
    public void Exit_codes_and_http_statuses_tell_causes_apart()
    {
        string[] messages =
            ["exit code 1", "exit code 127", "exit code 1\nHTTP Error 500", "exit code 1\nHTTP Error 403"];
        foreach ((int index, string message) in messages.Index())
        {
            _campaign.Fail(_campaign.Add($"get-{index}"), message);
        }

        Assert.Equal(
            ["exit-code", "command-not-found", "exit-code", "access-denied"],
            _campaign.Findings().Select(finding => finding.Rule));
    }

    [Fact]
    public void An_activity_that_fails_on_several_agents_is_at_fault()
    {
        int bad = _campaign.Add("align-0");
        _campaign.Fail(bad, NotFound, "a");
        _campaign.Fail(bad, NotFound, "b", seconds: 2);

        Finding finding = Assert.Single(_campaign.Findings());

        Assert.Equal(
            (FaultOrigin.Activity, 2, 3 * Second), (finding.Origin, finding.WastedAttempts, finding.BadputMicros));
        Assert.Contains("2 agents (a, b)", finding.Details[0], StringComparison.Ordinal);
    }

    [Fact]
    public void An_agent_that_fails_what_others_complete_is_at_fault()
    {
        for (int i = 0; i < 4; i++)
        {
            _campaign.Succeed(_campaign.Add($"align-{i}"), "good");
            _campaign.Skip(_campaign.Add($"plot-{i}", _campaign.Fail(_campaign.Add($"align-x{i}"), NotFound, "bad")));
        }

        Finding finding = Assert.Single(_campaign.Findings());

        Assert.Equal(
            ("bad-agent", FaultOrigin.Agent, "bad", 4, Severity.Error),
            (finding.Rule, finding.Origin, finding.Agent, finding.Blocked, finding.Severity));
        Assert.Contains("swarm agent drain bad", finding.NextSteps.Select(step => step.Command));
    }

    [Fact]
    public void A_node_is_not_blamed_for_a_wall_time_that_was_too_short()
    {
        for (int i = 0; i < 4; i++)
        {
            _campaign.Succeed(_campaign.Add($"align-{i}"), "later");
            _campaign.Fail(
                _campaign.Add($"align-x{i}"), "it outlasted a whole allocation", "first", ErrorCode.PluginRefused);
        }

        Assert.Equal("allocation-too-short", Assert.Single(_campaign.Findings()).Rule);
    }

    [Fact]
    public void An_agent_is_not_blamed_for_a_kind_that_ran_only_there_or_fails_everywhere()
    {
        for (int i = 0; i < 10; i++)
        {
            _campaign.Succeed(_campaign.Add($"other-{i}"), "a");
            _campaign.Fail(_campaign.Add($"pinned-{i}"), NotFound, "b");
            (string first, string second) = i % 2 == 0 ? ("a", "b") : ("b", "a");
            _campaign.Succeed(_campaign.Fail(_campaign.Add($"flaky-{i}"), "exit code 75", first), second);
        }

        Assert.Equal(
            [("command-not-found", Severity.Error), ("temporary-failure", Severity.Warning)],
            _campaign.Findings().Select(finding => (finding.Rule, finding.Severity)));
    }

    [Fact]
    public void A_lost_agent_is_reported_with_its_cost_although_the_campaign_succeeded()
    {
        int producer = _campaign.Succeed(_campaign.Add("make"), "edge", 5);
        int reader = _campaign.Requeue(_campaign.Add("use", producer), "edge", ErrorCode.AgentLost, "edge is gone", 7);
        _campaign.Requeue(reader, "hpc", ErrorCode.InputMissing, "no reachable agent holds 'x'", 0);
        _campaign.Mark(producer, ActivityState.Created, ErrorCode.InputMissing, "no reachable agent holds 'x'");
        _campaign.Succeed(producer, "hpc");
        _campaign.Succeed(reader, "hpc");
        AnalysisContext context = new() { MemberEvents = [new(ScriptedCampaign.At(12), "edge", "lost", "")] };

        Finding finding = Assert.Single(_campaign.Findings(ActivityState.Completed, context));

        Assert.Equal("Agent 'edge' was lost 12 s into the campaign", finding.Title);
        Assert.Equal(
            (Severity.Warning, 3, 12 * Second), (finding.Severity, finding.WastedAttempts, finding.BadputMicros));
        Assert.Equal(CampaignStatistics.Of(_campaign.Trace()).Total.BadputMicros, finding.BadputMicros);
        Assert.Equal(
            ["1 activity was interrupted: use", "1 activity lost its outputs: make", "1 activity lacked an input: use"],
            finding.Consequences.Select(consequence => consequence.Text));
    }

    [Fact]
    public void Membership_events_count_only_for_the_agents_and_the_time_of_the_campaign()
    {
        _campaign.Succeed(_campaign.Add("work"), "edge", 10);
        AnalysisContext context = new()
        {
            MemberEvents =
            [
                new(ScriptedCampaign.At(-1), "edge", "lost", ""), new(ScriptedCampaign.At(5), "idle", "lost", ""),
                new(ScriptedCampaign.At(11), "edge", "lost", ""),
            ],
        };

        Assert.Empty(_campaign.Findings(ActivityState.Completed, context));
    }

    [Fact]
    public void The_agents_that_an_activity_crashed_are_not_causes()
    {
        int poison = _campaign.Requeue(_campaign.Add("poison"), "a", ErrorCode.AgentLost, "a is gone");
        _campaign.Fail(poison, "2 agents were lost while they held it: a, b", "b", ErrorCode.Quarantined);
        AnalysisContext context = new() { MemberEvents = [new(ScriptedCampaign.At(1), "a", "lost", "")] };

        Finding finding = Assert.Single(_campaign.Findings(context: context));

        Assert.Equal(("crashes-agents", 2), (finding.Rule, finding.WastedAttempts));
    }

    [Fact]
    public void An_activity_that_was_requeued_too_often_shows_the_underlying_cause()
    {
        int fetch = _campaign.Requeue(_campaign.Add("fetch"), "a", ErrorCode.ChecksumMismatch, "wrong digest");
        _campaign.Fail(fetch, "requeued 6 times; last: wrong digest", code: ErrorCode.TooManyReleases);

        Finding finding = Assert.Single(_campaign.Findings());

        Assert.Equal(("checksum-mismatch", "requeued 6 times; last: wrong digest"), (finding.Rule, finding.Evidence));
    }

    [Fact]
    public void The_advice_for_a_limit_is_a_call_that_keeps_the_other_requests()
    {
        _campaign.Fail(_campaign.Add("big", new Resources(4000, 2L << 30, 1)), "killed", code: ErrorCode.OutOfMemory);
        _campaign.Fail(_campaign.Add("slow", Resources.OneCore, 600), "late", code: ErrorCode.TimedOut, seconds: 600.2);

        Assert.Equal(
            [
                "Request more memory, for example .Needs(cores: 4, memory: \"3GiB\", gpus: 1)",
                "Raise the time limit, for example .Within(TimeSpan.FromMinutes(20))",
            ],
            _campaign.Findings().Select(finding => finding.NextSteps[1].Text));
    }

    [Fact]
    public void The_advice_for_a_limit_names_the_profile_of_the_run()
    {
        _campaign.Fail(_campaign.Add("slow", Resources.OneCore, 600), "late", code: ErrorCode.TimedOut);
        AnalysisContext context = new() { CommandLine = "swarm campaign run x.cs --profile p.yaml" };

        Assert.EndsWith(
            ", or 'time' in the profile, which wins",
            Assert.Single(_campaign.Findings(context: context)).NextSteps[1].Text);
    }

    [Fact]
    public void An_edited_input_is_not_called_a_wrong_reference()
    {
        _campaign.Fail(_campaign.Add("align"), "'/a.fq' has changed since this campaign", code: ErrorCode.BadReference);

        Assert.Equal("changed-input", Assert.Single(_campaign.Findings()).Rule);
    }

    [Fact]
    public void A_producer_with_unusually_empty_outputs_is_named()
    {
        _campaign.Succeed(_campaign.Add("trim-1"));
        _campaign.Succeed(_campaign.Add("trim-2"));
        _campaign.Fail(
            _campaign.Add("align", _campaign.Succeed(_campaign.Add("trim-3"), outputBytes: 0)), "exit code 1");

        Assert.Contains(
            "'trim-3'", Assert.Single(_campaign.Findings()).Details[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("it's $(here); x", "c1/it's $(here); x")]
    [InlineData("@7", "c1/@0")]
    public void A_name_stays_one_word_of_a_suggested_command(string name, string selector)
    {
        _campaign.Fail(_campaign.Add(name), "exit code 1; stderr ends:\n\e[2Jget https://example.org/a?sig=abc failed");

        Finding finding = Assert.Single(_campaign.Findings(context: new AnalysisContext { AgentFlag = " --local" }));

        Assert.Equal(
            ["swarm", "activity", "logs", selector, "--local"], ShellWords.Split(finding.NextSteps[0].Command));
        Assert.DoesNotContain(finding.Evidence, char.IsControl);
        Assert.DoesNotContain("sig=abc", finding.Evidence, StringComparison.Ordinal);
    }

    [Fact]
    public void Without_access_to_messages_the_codes_still_give_findings()
    {
        _campaign.Fail(_campaign.Add("big"), "", code: ErrorCode.OutOfMemory);
        CampaignTrace trace = _campaign.Trace() with { HasMessages = false };

        Finding finding = Assert.Single(CampaignAnalyzer.Analyze(trace, AnalysisContext.Empty).Findings);

        Assert.Equal(("out-of-memory", "error code OutOfMemory"), (finding.Rule, finding.Evidence));
    }

    [Fact]
    public void Many_different_failures_give_a_bounded_list_that_still_covers_all()
    {
        for (int i = 0; i < 60; i++)
        {
            int failed =
                _campaign.Fail(_campaign.Add($"step-{i}"), $"exit code 1; stderr ends:\n{new string('x', i + 1)}");
            if (i == 59)
            {
                _campaign.Skip(_campaign.Add("last", failed));
            }
        }

        IReadOnlyList<Finding> findings = _campaign.Findings();

        Assert.Equal((21, 1, "other-failures"), (findings.Count, findings[0].Blocked, findings[^1].Rule));
        Assert.Equal(Enumerable.Range(0, 60), findings.SelectMany(finding => finding.Activities).Order());
    }

    [Fact]
    public void In_random_campaigns_every_failed_activity_and_all_badput_is_accounted_for()
    {
        ErrorCode[] requeues = [ErrorCode.AgentLost, ErrorCode.Draining, ErrorCode.InputMissing, ErrorCode.NoProgress];
        for (int seed = 0; seed < 200; seed++)
        {
            Random random = new(seed);
            ScriptedCampaign campaign = new();
            string Agent() => $"agent{random.Next(3)}";
            for (int i = 0; i < 30; i++)
            {
                int activity = campaign.Add($"k{random.Next(3)}-{i}");
                for (int again = random.Next(-2, 3); again > 0; again--)
                {
                    _ = random.Next(2) == 0 ? campaign.Fail(activity, NotFound, Agent())
                        : campaign.Requeue(activity, Agent(), requeues[random.Next(4)], "requeued");
                }

                string agent = Agent();
                _ = random.Next(agent == "agent0" ? 1 + (seed % 3) : 8) > 0
                    ? campaign.Succeed(activity, agent, random.Next(1, 60))
                    : campaign.Fail(
                        activity, "x", agent, random.Next(3) == 0 ? ErrorCode.TooManyReleases : ErrorCode.Signal);
            }

            CampaignTrace trace = campaign.Trace();
            IReadOnlyList<Finding> findings = campaign.Findings();

            Assert.Subset(
                findings.Where(one => one.Severity == Severity.Error).SelectMany(one => one.Activities).ToHashSet(),
                trace.Activities.Where(one => one.State == ActivityState.Failed).Select(one => one.Index).ToHashSet());
            Assert.Equal(CampaignStatistics.Of(trace).Total.BadputMicros, findings.Sum(one => one.BadputMicros));
        }
    }
}
