using System.Globalization;
using Swarm.Lab.Planning;
using Swarm.Lab.Results;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Lab;

/// <summary>Histories are written as "TIME STATE AGENT", with a semicolon between jobs.</summary>
public sealed class FaultMeasurementTests : IDisposable
{
    private const string Cut = "{at: 10s, kind: partition, agents: [agent-2], for: 20s}";

    private readonly LabFolder _lab = new();

    [Theory]
    [InlineData("9 Assigned 2, 13 Queued, 14 Assigned 1, 17 Running 1, 20 Completed 1", 1, 7.0)]
    [InlineData("9 Assigned 2, 10.76 Completed 2; 10.5 Assigned 2, 13 Queued, 18 Assigned 1, 19 Running 1", 1, 9.0)]
    [InlineData("9 Assigned 2, 10.1 Queued, 10.2 Assigned 2, 13 Queued, 14 Assigned 1, 15 Running 1", 1, 5.0)]
    [InlineData("9 Assigned 2, 13 Queued, 14 Assigned 1", 1, null)]
    [InlineData("9 Assigned 2, 90 Completed 2; 31 Assigned 2", 1, 21.0)]
    [InlineData("9 Assigned 2, 95 Queued, 96 Assigned 1, 97 Running 1", 1, null)]
    [InlineData("9 Assigned 2, 10.1 Completed 2; 9 Assigned 1, 50 Completed 1", 0, null)]
    [InlineData("9 Assigned 2, 13 Queued, 14 Assigned 1, 15 Running 1; 9 Assigned 2, 13 Queued", 2, null)]
    public async Task Recovery_ends_when_the_last_interrupted_job_goes_on(string history, int jobs, double? seconds)
    {
        FaultRecord fault = (await MeasureAsync(Cut, history)).Faults[0];
        Assert.Equal((jobs, seconds), (fault.InterruptedJobs, fault.RecoverySeconds));
    }

    [Fact]
    public async Task Each_fault_has_its_own_figures_under_a_name_that_a_control_case_does_not_shift()
    {
        RunRecord run = await MeasureAsync(
            "{at: 1s, kind: kill, agents: 0}, {at: 2s, kind: kill, agents: [agent-3]}, "
            + "{at: 10s, kind: partition, agents: [agent-2, agent-3]}",
            "1 Assigned 3, 4 Queued, 5 Assigned 2, 5 Running 2, 17 Queued, 19 Assigned 1, 19 Running 1",
            new(4, "agent-3", false),
            new(17, "agent-2", false));
        Assert.Equal((2, 3), (run.Metrics["kill_2_detection_s"], run.Metrics["kill_2_recovery_s"]));
        Assert.Equal((7, 9), (run.Metrics["partition_detection_s"], run.Metrics["partition_recovery_s"]));
        Assert.Equal((7, 9), (run.Metrics["detection_s"], run.Metrics["recovery_s"]));
    }

    [Fact]
    public async Task A_run_has_no_longest_recovery_if_it_never_recovered_from_one_fault()
    {
        RunRecord run = await MeasureAsync(
            "{at: 2s, kind: kill-broker, for: 3s}, {at: 10s, kind: kill-broker}",
            "1 Assigned 1, 6 Running 1; 9 Assigned 1, 10.01 Running 1");
        Assert.Equal(4, run.Metrics["kill_broker_recovery_s"]);
        Assert.Null(run.Faults[1].RecoverySeconds);
        Assert.False(run.Metrics.ContainsKey("recovery_s"));
    }

    [Fact]
    public async Task A_restart_is_no_detection_and_a_job_that_outlasts_a_pause_goes_on_at_its_end()
    {
        RunRecord run = await MeasureAsync(
            "{at: 2s, kind: kill, agents: [agent-3], for: 3s}, {at: 10s, kind: pause, agents: [agent-2], for: 1s}",
            "9 Assigned 2, 50 Completed 2",
            new MemberEvent(5.01, "agent-3", false));
        Assert.Null(run.Faults[0].DetectionSeconds);
        Assert.Equal(1, run.Faults[1].RecoverySeconds);
    }

    [Theory]
    [InlineData("swarm")]
    [InlineData("round-robin")]
    public async Task Recovery_includes_the_wait_for_a_core_under_every_policy(string policy)
    {
        Dictionary<string, double> metrics = await _lab.MeasureAsync($$"""
            agents: {count: 4, cores: 1}
            workload: {jobs: 4, duration: 30s}
            faults: [{at: 5s, kind: kill, agents: [agent-3]}]
            policy: {{policy}}
            """);
        Assert.InRange(metrics["kill_recovery_s"], 25, 25.5);
    }

    [Theory]
    [InlineData("kill-broker, for: 7s", 7)]
    [InlineData("partition, agents: [agent-3], for: 2s", 2)]
    public async Task Recovery_is_not_the_remaining_run_time_of_jobs_that_outlast_a_fault(string fault, int seconds)
    {
        string text = $$"""
            agents: {count: 4, cores: 1}
            agreement: {deadAfter: 5s}
            faults: [{at: 10s, kind: {{fault}}}]
            workload: {jobs: 4, duration: 60s}
            """;
        Assert.DoesNotContain("recovery_s", await _lab.MeasureAsync(text));
        Assert.Contains("at most 50.0 s", _lab.Last.Output);
        Assert.InRange((await _lab.MeasureAsync(text.Replace("60s", "11s")))["recovery_s"], seconds, seconds + 3);
    }

    public void Dispose() => _lab.Dispose();

    private async Task<RunRecord> MeasureAsync(string faults, string history, params MemberEvent[] members)
    {
        RunPlan plan = await _lab.PlanAsync($"agents: 3\nworkload: {{jobs: 2}}\nfaults: [{faults}]");
        return RunMeasurement.Measure(plan, plan.DrawWorkload(), new RunRecord
        {
            EndSeconds = 100,
            Membership = members,
            Faults =
            [
                .. plan.Faults.Select(one => FaultRecord.Of(
                    plan, one, one.Setup.At.TotalSeconds, (one.Setup.At + one.Setup.For)?.TotalSeconds, "seen")),
            ],
            Events =
            [
                .. from job in history.Split("; ").Index()
                   from words in job.Item.Split(", ").Select(change => change.Split(' '))
                   select new JobEvent(
                       double.Parse(words[0], CultureInfo.InvariantCulture), "jobs-0", $"job-{job.Index}",
                       Enum.Parse<ActivityState>(words[1]), 1, words.Length > 2 ? $"agent-{words[2]}" : "", default, 0),
            ],
        });
    }
}
