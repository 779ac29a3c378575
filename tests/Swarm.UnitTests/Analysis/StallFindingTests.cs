using Swarm.Analysis.Findings;
using Swarm.Model;
using Swarm.Sdk.Views;
using Xunit;

namespace Swarm.UnitTests.Analysis;

/// <summary>A campaign that makes no progress is explained, and one that only queues is not reported.</summary>
public sealed class StallFindingTests
{
    private const string Busy = "Cores||it is ready; a, b could run it and are busy or about to start it";
    private const string Draining = "DrainingAgent|a|a is draining; 'swarm agent drain a --resume' takes work again";
    private const string NoAgent = "CapableAgent||no current member can run it: a: it has no plugin 'slurm'";

    private readonly ScriptedCampaign _campaign = new();

    [Theory]
    [InlineData("no-capable-agent", Severity.Error, NoAgent)]
    [InlineData("no-quorum", Severity.Error, "Quorum||its committee has no quorum: 1 of 3 are reachable")]
    [InlineData("agent-draining", Severity.Error, Draining)]
    [InlineData("agents-busy", Severity.Warning, Draining, Busy)]
    [InlineData(
        "waiting-for-worker", Severity.Warning,
        "SuspendedWorkers||worker group 'g' gets no nodes: the batch system has suspended job 7")]
    [InlineData("concurrency-limit", Severity.Warning, "Limit|db|it waits for the limit 'db'")]
    [InlineData("retry-delay", Severity.Warning, Busy, "Retry||it failed and is retried in 300 s")]
    public void The_explanation_of_a_waiting_activity_gives_the_rule(
        string rule, Severity severity, params string[] reasons)
    {
        int first = Queue("work-1");
        _campaign.Add("merge", first, Queue("work-2"));
        _campaign.Now = 130;

        Finding finding = Assert.Single(Findings((first, reasons)));

        Assert.Equal(
            (rule, severity, reasons[^1].Split('|')[2], 2, 1),
            (finding.Rule, finding.Severity, finding.Evidence, finding.Activities.Count, finding.Blocked));
    }

    [Fact]
    public void A_queue_behind_running_work_is_normal_but_an_impossible_request_is_not()
    {
        _campaign.Begin(_campaign.Add("work-1"), "a");
        (int queued, int impossible) = (Queue("work-2"), Queue("work-3"));
        Queue("work-4");

        Finding finding = Assert.Single(Findings((queued, [Busy]), (impossible, [NoAgent])));

        Assert.Equal([impossible], finding.Activities);
    }

    [Fact]
    public void Without_explanations_a_stall_is_reported_after_two_minutes()
    {
        Queue("work");
        _campaign.Now = 119;
        Assert.Empty(Findings());

        _campaign.Now = 120;
        Assert.Equal("stalled", Assert.Single(Findings()).Rule);
    }

    [Fact]
    public void Long_staging_a_silent_agent_and_a_lost_broker_are_reported()
    {
        _campaign.Begin(_campaign.Add("job"), "a", state: ActivityState.StagingIn);
        _campaign.Begin(_campaign.Add("work"), "b");
        _campaign.Now = 200;
        AgentEntry silent =
            new("b", 1, "", "suspected", default, TimeSpan.FromSeconds(9), [], [], [], Resources.OneCore, 1000, 1);

        Assert.Equal(
            ["agent-silent", "slow-start"],
            _campaign.Findings(ActivityState.Running, new() { Agents = [silent] }).Select(finding => finding.Rule));
        Assert.Equal(
            "log-unreachable",
            Assert.Single(_campaign.Findings(ActivityState.Running, new() { IsLogConnected = false })).Rule);
    }

    [Fact]
    public void The_sample_covers_every_kind_before_a_second_activity_of_one()
    {
        int[] queued = [Queue("a-1"), Queue("a-2"), Queue("a-3"), Queue("b-1")];

        Assert.Equal(
            [queued[0], queued[3], queued[1]],
            StallRule.Sample(_campaign.Trace(ActivityState.Running)).Take(3).Select(activity => activity.Index));
    }

    private int Queue(string name) => _campaign.Mark(_campaign.Add(name), ActivityState.Queued);

    private IReadOnlyList<Finding> Findings(params (int Activity, string[] Reasons)[] explanations) =>
        _campaign.Findings(
        ActivityState.Running,
        new AnalysisContext
        {
            Explanations = explanations.ToDictionary(one => one.Activity, one => Reported.Explanation(one.Reasons)),
        });
}
