using Swarm.Lab.Backends.Daemons;
using Swarm.Lab.Experiments;
using Swarm.Lab.Planning;
using Swarm.Lab.Results;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Testbed;
using Swarm.UnitTests.Architecture;
using Xunit;

namespace Swarm.UnitTests.Lab;

/// <summary>
/// Experiments with local state. The sites x and y have one agent each. y is cut off from 2 s to 12 s, and meanwhile
/// runs a job of x and one of its own.
/// </summary>
public sealed class LinkedSitesTests
{
    /// <summary>The shipped experiment that needs root, even for its check.</summary>
    internal const string Experiment = "federation.yaml";

    private const string Sites = "sites: {names: [oslo, lima]}\nagents: 4\n";
    private const string Local = Sites + "state: local\nworkload: {jobs: 4}\n";

    private static readonly FaultSetup s_cut =
        new(FaultKind.Partition, TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(10)) { Candidates = [1] };

    private static readonly Setup s_setup = new(
        SiteMap.Of(["x", "y"], (_, _) => 0), [new("a", 0, 1, 64, 1, []), new("b", 1, 1, 64, 1, [])],
        new() { Jobs = 3, At = ["x", "y"] })
    {
        State = StateScope.Local,
        Faults = [s_cut],
    };

    private static readonly RunRecord s_run = new()
    {
        EndSeconds = 14,
        Events =
        [
            .. Job("jobs-0", 0, "a", 0, 0, 1.5), .. Job("jobs-0", 1, "site:y", 0, 9, 13),
            .. Job("jobs-1", 2, "b", 3, 5, 9),
        ],
        Hosted = Job("x-1", 1, "b", 0.5, 1, 5),
        Witness = [End("jobs-0", 0, "a"), End("x-1", 1, "b"), End("jobs-1", 2, "b")],
    };

    [Theory]
    [InlineData("partition_per_s", 0.1)]
    [InlineData("cut_off_own_per_s", 0.1)]
    [InlineData("cut_off_agents_per_s", 0.2)]
    [InlineData("completed_percent", 100)]
    [InlineData("start_mean_s", (0 + 1 + 5) / 3.0)]
    [InlineData("wait_mean_s", (0 + 1 + 2) / 3.0)]
    [InlineData("idle_s", (11.5 + 5) / 2)]
    [InlineData("extra_attempts", 0)]
    public void A_metric_follows_its_definition_with_the_partition_and_in_its_control(string key, double expected)
    {
        Assert.Equal(expected, Measure(s_setup, s_run)[key], 5);
        Assert.Equal(expected, Measure(s_setup with { Faults = [s_cut with { Count = 0 }] }, s_run)[key], 5);
    }

    [Fact]
    public void A_metric_that_cannot_be_known_is_absent()
    {
        Assert.DoesNotContain("partition_per_s", Measure(s_setup with { Faults = [] }, s_run).Keys);
        Assert.Empty(Measure(s_setup, s_run with { Hosted = [], LacksSite = true }).Keys.Intersect(
            ["idle_s", "fairness", "start_mean_s", "cut_off_agents_per_s", "messages_per_job", "detection_s"]));
    }

    [Fact]
    public void The_audit_checks_a_delegated_job_at_the_site_that_ran_it()
    {
        CampaignGraph[] graphs = [.. RunPlan.Draw(s_setup, 1).DrawWorkload().Select(one => one.Graph)];
        Assert.Empty(RunAudit.Check(s_run, graphs, _ => true).Violations);
        RunRecord twice = s_run with { Witness = [.. s_run.Witness, End("x-1", 1, "a")] };
        Assert.Contains("recorded by: b, a", Assert.Single(RunAudit.Check(twice, graphs, _ => true).Violations));
    }

    [Fact]
    public void A_cut_off_site_keeps_its_own_broker_and_accepts_the_other_s_users()
    {
        Assert.Empty(RunPlan.Draw(s_setup, 1).Faults[0].Unreachable);
        Assert.Equal([1], RunPlan.Draw(s_setup with { State = StateScope.Shared }, 1).Faults[0].Unreachable);
        Assert.Equal(["allow.0.owners.0=@founder", "allow.0.owners.1=*@x"], SiteLinker.SettingsOf(s_setup, 1));
    }

    [Theory]
    [InlineData(0, "x:3@0 y:2@0")]
    [InlineData(2, "x:2@0 y:2@1 x:1@2")]
    public void Campaigns_go_to_the_sites_in_turn(int rate, string expected) => Assert.Equal(
        expected,
        string.Join(' ', WorkloadGenerator.Draw(new() { Jobs = 5, Rate = rate, At = ["x", "y"] }, 1)
            .Select(one => $"{one.Site}:{one.Graph.Activities.Count}@{one.At.Seconds}")));

    [Theory]
    [InlineData(Local, "'state: local' needs real agents")]
    [InlineData(Sites + "workload: {at: lima}", "'workload.at' applies to real agents")]
    [InlineData(Sites + "workload: {jobs: 1}\nstate: locl", "did you mean 'local'")]
    [InlineData(Sites + "workload: {at: [oslo, rome]}", "oslo, lima")]
    [InlineData(Sites + "workload: {generator: chains, at: [oslo, lima]}", "name one site")]
    [InlineData("agents: 2\nworkload: {jobs: 1}\nstate: local", "not at 1")]
    [InlineData(Local + "backend: local\nfaults: [{at: 1s, kind: partition, site: lima}]", "use the backend netns")]
    [InlineData(Local + "backend: local\nsweep: {sites.latency: [5ms]}", "cannot emulate a latency")]
    public async Task An_invalid_experiment_is_refused(string experiment, string fragment)
    {
        using LabFolder lab = new();
        await lab.RunAsync(ExitCode.Usage, experiment);
        Assert.Contains(fragment, lab.Last.Error);
    }

    // A backend sees only files that are valid.
    [Fact]
    public async Task The_shipped_experiment_is_valid()
    {
        using LabFolder lab = new();
        await lab.CommandAsync(
            ExitCode.Usage, "run", Path.Combine(SourceTree.Root, "experiments", Experiment), "--backend", "sim");
        Assert.Contains("'sim' cannot run", lab.Last.Error);
    }

    private static IReadOnlyDictionary<string, double> Measure(Setup setup, RunRecord run)
    {
        RunPlan plan = RunPlan.Draw(setup, 1);
        FaultRecord[] faults = [.. plan.Faults.Select(fault => FaultRecord.Of(plan, fault, 2, 12, "seen"))];
        return RunMeasurement.Measure(plan, plan.DrawWorkload(), run with { Faults = faults }).Metrics;
    }

    private static JobEvent[] Job(string campaign, int job, string agent, double ready, double began, double ended) =>
    [
        new(ready, campaign, $"job-{job}", ActivityState.Queued, 1, "", ErrorCode.None, 0),
        new(ready, campaign, $"job-{job}", ActivityState.Assigned, 1, agent, ErrorCode.None, 0),
        new(ended, campaign, $"job-{job}", ActivityState.Completed, 1, agent, ErrorCode.None, ended - began),
    ];

    private static ExecutionRecord End(string campaign, int job, string agent) =>
        new(campaign, $"job-{job}", 1, agent, 1, IsEnd: true);
}
