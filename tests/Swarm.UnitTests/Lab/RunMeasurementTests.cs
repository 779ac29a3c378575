using Swarm.Lab.Experiments;
using Swarm.Lab.Planning;
using Swarm.Lab.Results;
using Swarm.Model;
using Swarm.Testbed;
using Xunit;

namespace Swarm.UnitTests.Lab;

/// <summary>Two agents of one core run a job each. Agent b is killed after 2 s, and a repeats its job.</summary>
public sealed class RunMeasurementTests
{
    private static readonly RunPlan s_plan = RunPlan.Draw(
        new Setup(
            SiteMap.Of(["x"], (_, _) => 0), [new("a", 0, 1, 64, 1, []), new("b", 0, 1, 64, 1, [])], new() { Jobs = 2 })
        {
            Faults = [new(FaultKind.Kill, TimeSpan.FromSeconds(2), null) { Candidates = [0, 1], Count = 1 }],
        },
        seed: 1);

    private static readonly RunRecord s_run = new()
    {
        EndSeconds = 11,
        Messages = 30,
        ConsensusMessages = 8,
        Links = [new("a", "b", "x", "y", 3_000_000), new("a", "c", "x", "x", 1_000_000)],
        Faults = [FaultRecord.Of(s_plan, s_plan.Faults[0], 2, null, "seen")],
        Membership = [new(4.5, "b", false)],
        Events =
        [
            Event(0, 0, ActivityState.Queued, 1, ""), Event(0, 1, ActivityState.Queued, 1, ""),
            Event(1, 0, ActivityState.Assigned, 1, "a"), Event(1, 1, ActivityState.Assigned, 1, "b"),
            Event(1, 1, ActivityState.Running, 1, "b"), Event(4, 0, ActivityState.Completed, 1, "a", 3),
            Event(4.5, 1, ActivityState.Queued, 2, ""), Event(5, 1, ActivityState.Assigned, 2, "a"),
            Event(10, 1, ActivityState.Completed, 2, "a", 4),
        ],
        Witness = [Line(0, 1, "a", false), Line(1, 1, "b", false), Line(0, 1, "a", true), Line(1, 2, "a", true)],
    };

    [Theory]
    [InlineData("makespan_s", 10)]
    [InlineData("throughput_per_s", 0.2)]
    [InlineData("selection_mean_s", 2.5 / 3)]
    [InlineData("selection_p50_s", 1)]
    [InlineData("selection_p95_s", 1)]
    [InlineData("completed_percent", 100)]
    [InlineData("consensus_messages_per_job", 4)]
    [InlineData("wide_area_mb", 3)]
    [InlineData("kill_interrupted_jobs", 1)]
    [InlineData("turnaround_mean_s", 7)]
    [InlineData("wait_mean_s", 1.25)]
    [InlineData("detection_s", 2.5)]
    [InlineData("recovery_s", 4)]
    [InlineData("idle_s", (3 + 1) / 2.0)]
    [InlineData("idle_percent", 100 * 4 / 12.0)]
    [InlineData("fairness", 1.2 * 1.2 / (2 * (0.49 + 0.25)))]
    [InlineData("messages_per_job", 15)]
    [InlineData("extra_attempts", 1)]
    [InlineData("lost_work_percent", 100 / 8.0)]
    [InlineData("lost_to_outages_percent", 0)]
    public void A_metric_follows_its_definition(string key, double expected) =>
        Assert.Equal(expected, RunMeasurement.Measure(s_plan, s_plan.DrawWorkload(), s_run).Metrics[key], 5);

    [Fact]
    public void The_time_to_assignment_includes_a_blocked_submission_and_no_later_attempt()
    {
        RunPlan plan = RunPlan.Draw(s_plan.Setup with { Workload = new() { Jobs = 2, Rate = 2 } }, seed: 1);
        RunRecord late =
            s_run with { Events = [.. s_run.Events.Select(one => one with { Seconds = one.Seconds + 60 })] };

        IReadOnlyDictionary<string, double> metrics = RunMeasurement.Measure(plan, plan.DrawWorkload(), late).Metrics;

        Assert.Equal(
            (1, 61, 61), (metrics["selection_p95_s"], metrics["assignment_p50_s"], metrics["assignment_p95_s"]));
    }

    [Fact]
    public void The_audit_finds_lost_repeated_and_invented_results()
    {
        Assert.Empty(Audit(s_run));
        Assert.Contains("not in the history", Assert.Single(Audit(s_run with { Events = [] })));
        Assert.Contains(
            "job-1 has no outcome", Assert.Single(Audit(s_run with { Events = [.. s_run.Events.SkipLast(1)] })));
        Assert.Contains(
            "committed again", Assert.Single(Audit(s_run with { Events = [.. s_run.Events, s_run.Events[^1]] })));
        Assert.Contains("by: nobody", Assert.Single(Audit(s_run with { Witness = [.. s_run.Witness.SkipLast(1)] })));
        Assert.Contains(
            "started by a and b",
            Assert.Single(Audit(s_run with { Witness = [.. s_run.Witness, Line(0, 1, "b", false)] })));
    }

    private static IReadOnlyList<string> Audit(RunRecord run) =>
        RunAudit.Check(run, [s_plan.DrawWorkload()[0].Graph], _ => true).Violations;

    private static JobEvent Event(double at, int job, ActivityState state, int attempt, string agent, double ran = 0) =>
        new(at, "jobs-0", $"job-{job}", state, attempt, agent, ErrorCode.None, ran);

    private static ExecutionRecord Line(int job, int attempt, string agent, bool isEnd) =>
        new("jobs-0", $"job-{job}", attempt, agent, 1, isEnd);
}
