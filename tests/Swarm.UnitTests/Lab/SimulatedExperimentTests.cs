using System.Text.Json;
using System.Xml.Linq;
using Swarm.Sdk;
using Xunit;

namespace Swarm.UnitTests.Lab;

public sealed class SimulatedExperimentTests : IDisposable
{
    private const string Base = """
        sites: {names: [oslo, lima], latency: 5ms}
        agents: {count: 4, cores: 1}
        workload: {jobs: 16, rate: 4, duration: 500ms..900ms, retries: 20}
        seeds: 1

        """;

    private readonly LabFolder _lab = new();

    [Theory]
    [InlineData("kill, agents: 1, for: 5s", "1 processes ended", true)]
    [InlineData("kill, agents: 25%", "1 processes ended", true)]
    [InlineData("kill, site: lima", "2 processes ended", true)]
    [InlineData("pause, agents: [lima-2], for: 6s", "stood still", true)]
    [InlineData("partition, agents: 1, for: 6s", "dropped", true)]
    [InlineData("partition, agents: 1, direction: out, for: 6s", "dropped", true)]
    [InlineData("kill-broker, for: 2s", "stored no entry", false)]
    [InlineData("cut-link, agents: [oslo-1, lima-1]", "2 direct connections broke", false)]
    [InlineData("firewall, site: lima, for: 8s", "6 direct connections broke", false)]
    [InlineData("loss, share: 5%", "dropped", false)]
    [InlineData("delay, by: 20ms, jitter: 10ms", "delayed", false)]
    [InlineData("disk-full, agents: 1", "disk full", false)]
    [InlineData("slow-disk, by: 200ms", "late", false)]
    [InlineData("clock-drift, agents: 1, share: -10%", "drifted", false)]
    [InlineData("failing-jobs, share: 50%", "failed", false)]
    [InlineData("byzantine, agents: 2, behaviour: zero-bids", "altered", false)]
    [InlineData("byzantine, agents: 2, behaviour: withhold-votes", "altered", false)]
    [InlineData("byzantine, agents: 2, behaviour: forge-votes", "altered", false)]
    [Trait("Tier", "Full")]
    public async Task A_fault_takes_effect_and_nothing_is_lost(string fault, string evidence, bool removesAgents)
    {
        // The proposer sends no bids or votes, so a single Byzantine agent may have nothing to alter. Two need seven.
        string setup = evidence == "altered" ? Base.Replace("count: 4", "count: 7", StringComparison.Ordinal) : Base;
        await _lab.RunAsync(ExitCode.Done, $"{setup}faults: [{{at: 500ms, kind: {fault}}}]");
        JsonElement run = _lab.FirstRun();
        Assert.Contains(evidence, run.GetProperty("faults")[0].GetProperty("evidence").GetString());
        Assert.Equal(100, run.GetProperty("metrics").GetProperty("completed_percent").GetDouble());
        Assert.Equal(removesAgents, run.GetProperty("metrics").TryGetProperty("detection_s", out _));
    }

    [Theory]
    [InlineData(18, 37, 39)]
    [InlineData(20, 0, 0)]
    public async Task A_crash_wastes_long_work_only_without_leases(int protocol, double least, double most)
    {
        await _lab.RunAsync(ExitCode.Done, $$"""
            agents: {count: 4, cores: 1}
            workload: {jobs: 4, duration: 100s}
            agreement: {protocol: {{protocol}} }
            faults: [{at: 70s, kind: crash, agents: 3, for: 10s}]
            seeds: 1
            """);

        JsonElement metrics = _lab.FirstRun().GetProperty("metrics");
        Assert.InRange(metrics.GetProperty("lost_to_outages_percent").GetDouble(), least, most);
        Assert.InRange(metrics.GetProperty("lost_work_percent").GetDouble(), least, most);
    }

    // Two of four agents are no quorum, so they also wait for the others to answer.
    [Theory]
    [InlineData("deadAfter: 20s", 1, 20)]
    [InlineData("deadAfter: 2s, lossWait: 3s", 2, 5)]
    [InlineData("deadAfter: 2s, lossWait: 40s", 2, 42)]
    [Trait("Tier", "Full")]
    public async Task Detection_and_recovery_follow_the_detector_s_timeouts(string timeouts, int killed, int seconds)
    {
        Dictionary<string, double> metrics = await _lab.MeasureAsync($$"""
            agents: {count: 4, cores: 1}
            workload: {jobs: 4, duration: 3s}
            agreement: { {{timeouts}} }
            faults: [{at: 1s, kind: kill, agents: {{killed}}}]
            """);
        Assert.InRange(metrics["detection_s"], seconds - 0.5, seconds + 1);
        Assert.InRange(metrics["recovery_s"] - metrics["detection_s"], 0, 0.5);
    }

    [Fact]
    public async Task A_fault_without_effect_fails_the_run_and_is_left_out_of_the_means()
    {
        await _lab.RunAsync(ExitCode.Failed, Base + "faults: [{at: 20s, kind: failing-jobs, share: 100%, for: 1s}]");
        Assert.Contains("no effect was seen", _lab.Last.Error);
        Assert.Contains("1,unverified,100", _lab.Read("out/runs.csv"));
        Assert.DoesNotContain("makespan_s", _lab.Read("out/summary.csv"));
        Assert.Contains("1 of 1 runs have problems", _lab.Read("out/report.html"));
    }

    [Fact]
    public async Task A_run_that_cannot_finish_is_cut_off_and_still_measured()
    {
        await _lab.RunAsync(ExitCode.DeadlinePassed, Base + "timeout: 8s\nfaults: [{at: 1500ms, kind: kill-broker}]");
        JsonElement metrics = _lab.FirstRun().GetProperty("metrics");
        Assert.Equal(25, metrics.GetProperty("completed_percent").GetDouble());
        Assert.False(metrics.TryGetProperty("makespan_s", out _));
    }

    [Fact]
    public async Task Only_missing_damaged_and_changed_runs_are_repeated_and_a_seed_gives_the_same_run()
    {
        await _lab.RunAsync(ExitCode.Done, Base);
        string first = _lab.FirstRun().GetRawText();
        await _lab.RunAsync(ExitCode.Done, Base + "description: new words", "--set", "seeds=2");
        Assert.Contains("1 of 2 runs are already", _lab.Last.Error);
        Assert.DoesNotContain("seed 1", _lab.Last.Error);

        await File.WriteAllTextAsync(
            Directory.GetFiles(_lab.PathOf("out/runs"), "*-seed-1.json").Single(), first[..99]);
        await _lab.RunAsync(ExitCode.Done, Base);
        Assert.Equal(first, _lab.FirstRun().GetRawText());

        await _lab.RunAsync(ExitCode.Done, Base + "policy: random");
        Assert.DoesNotContain("already", _lab.Last.Error);
    }

    [Fact]
    public async Task The_report_is_self_contained_and_shows_the_user_s_text_as_text()
    {
        await _lab.RunAsync(ExitCode.Done, Base + """
            name: <script>a</script>
            cases: [{name: "=<b>&"}, {name: other, policy: random}]
            published: [{metric: makespan_s, value: 123.5, label: <i>, where: {case: other}}]
            """);
        string page = _lab.Read("out/report.html");
        Assert.Contains("<td>123.5</td><td>&lt;i&gt;</td>", page);
        Assert.DoesNotMatch("<script|<b>|<i>| src=| href=|NaN", page);
        Assert.Contains("\n'=<b>&,1,ok,", _lab.Read("out/runs.csv"));
        Assert.Contains("=<b>&", XDocument.Load(_lab.PathOf("out/plots/completion.svg")).Root!.Value);
    }

    [Fact]
    public async Task Compare_shows_both_results_and_overwrites_neither()
    {
        (string one, string two) = (_lab.PathOf("one"), _lab.PathOf("two"));
        await _lab.RunAsync(ExitCode.Done, Base, "--to", one);
        await _lab.RunAsync(ExitCode.Done, Base, "--to", two, "--set", "workload.duration=3s");
        await _lab.CommandAsync(ExitCode.Done, "compare", one, two, "--to", _lab.PathOf("both"), "-o", "json");
        JsonElement cases = JsonElement.Parse(_lab.Last.Output).GetProperty("cases");
        Assert.Equal(["one", "two"], cases.EnumerateArray().Select(row => row.GetProperty("case").GetString()));
        Assert.InRange(cases[0].GetProperty("makespan_s").GetDouble(), 3.5, 6);
        Assert.InRange(cases[1].GetProperty("makespan_s").GetDouble(), 12, 13);
        Assert.Equal(
            cases[1].GetProperty("makespan_s").GetDouble() - cases[0].GetProperty("makespan_s").GetDouble(),
            JsonElement.Parse(_lab.Last.Output).GetProperty("differences")[1].GetProperty("difference")
                .GetDouble());
        Assert.Contains("\ntwo,one,makespan_s,1,0,", _lab.Read("both/differences.csv"));
        await _lab.CommandAsync(ExitCode.Usage, "compare", one, "--to", _lab.PathOf("both"));

        await _lab.CommandAsync(ExitCode.Usage, "compare", one, two, "--to", two);
        await _lab.CommandAsync(ExitCode.Usage, "compare", one, _lab.PathOf("absent"), "--to", _lab.PathOf("both"));
    }

    [Fact]
    public async Task A_Pegasus_workflow_is_replayed_with_its_dependencies()
    {
        _lab.Write("workflow.yml", """
            pegasus: "5.0"
            name: pair
            transformationCatalog:
              transformations: [{name: touch, sites: [{name: local, pfn: /usr/bin/touch, type: installed}]}]
            jobs:
              - {type: job, name: touch, id: a, arguments: [x], uses: [{lfn: x, type: output}]}
              - {type: job, name: touch, id: b, arguments: [y], uses: [{lfn: x, type: input}, {lfn: y, type: output}]}
            """);
        await _lab.RunAsync(ExitCode.Done, "agents: 2\nworkload: {file: workflow.yml, duration: 2s}\nseeds: 1");
        Assert.InRange(_lab.FirstRun().GetProperty("metrics").GetProperty("makespan_s").GetDouble(), 4, 4.5);
    }

    [Fact]
    public async Task An_overlay_s_change_from_its_baseline_is_shown_beside_the_published_one()
    {
        await _lab.RunAsync(ExitCode.Done, """
            overlay: {nodes: 20, rings: 2, uniform: 1..10, steps: 500}
            sweep: {overlay.builder: [random, search]}
            published:
              - {metric: diameter_ms, value: -44, where: {overlay.builder: search}, against: {overlay.builder: random}}
            """);
        Assert.Matches(
            @">-[4-8]\d\.\d \[.{9,14}\]</td><td>3</td><td>0</td><td>-44<", _lab.Read("out/report.html"));
    }

    // Twenty jobs of 10 s on one of two cores wait 0, 10, ... 190 s.
    [Fact]
    public async Task A_queue_at_one_agent_has_its_theoretical_figures()
    {
        Dictionary<string, double> metrics = await _lab.MeasureAsync("""
            agents: [{cores: 1}, {cores: 1, memoryMib: 64}]
            workload: {jobs: 20, duration: 10s, memoryMib: 100}
            """);
        (string Key, double Value)[] expected =
        [
            ("makespan_s", 200), ("throughput_per_s", 0.1), ("wait_mean_s", 95), ("selection_p50_s", 95),
            ("selection_p95_s", 180.5), ("idle_s", 100), ("idle_percent", 50), ("fairness", 0.5), ("extra_attempts", 0),
        ];
        Assert.All(expected, one => Assert.Equal(one.Value, metrics[one.Key], one.Value / 100));
    }

    [Fact]
    public async Task A_ring_of_equal_links_has_half_its_length_as_its_diameter()
    {
        Dictionary<string, double> metrics = await _lab.MeasureAsync("overlay: {nodes: 9, rings: 1, uniform: 3..3}");
        Assert.Equal((12, 1), (metrics["diameter_ms"], metrics["diameter_ratio"]));
    }

    public void Dispose() => _lab.Dispose();
}
