using Swarm.Lab.Backends;
using Swarm.Lab.Backends.Daemons;
using Swarm.Lab.Backends.Sim;
using Swarm.Lab.Experiments;
using Swarm.Lab.Files;
using Swarm.Sdk;
using Xunit;

namespace Swarm.UnitTests.Lab;

public sealed class LabWarningTests : IDisposable
{
    private const string Data = """
        sites: {names: [a, b], latency: 1ms, links: [{between: [a, b], bandwidth: 1Gbps}]}
        agents: [{count: 2, bandwidth: 1Gbps}]
        workload: {generator: layers, width: 2, outputBytes: 1MB}

        """;

    private readonly LabFolder _lab = new();

    [Theory]
    [InlineData(true, Data, "")]
    [InlineData(true, Data + "sweep: {workload.generator: [bag, layers]}", "")]
    [InlineData(true, Data + "sweep: {sites.count: [1]}", "sites.latency sites.links.bandwidth")]
    [InlineData(false, Data, "agents.bandwidth sites.links.bandwidth sites.latency")]
    [InlineData(true, "{agents: 1, workload: {width: 2, outputBytes: 9}}", "workload.outputBytes workload.width")]
    [InlineData(false, "{agents: {cores: 2}, workload: {outputBytes: 9}, settings: {cores: 1}}", "agents.cores")]
    [InlineData(true, "overlay: {nodes: 9, rings: 1, builder: random, steps: 9}", "overlay.steps")]
    public async Task A_key_without_effect_is_named(bool isSim, string text, string keys)
    {
        Experiment experiment =
            await ExperimentReader.ReadAsync(_lab.Write("e.yaml", text), [], _ => null, null!, default);
        await using IBackend backend = isSim ? new SimBackend() : new DaemonBackend(new SshHosts(new Inventory([])));
        Assert.Equal(
            keys, string.Join(' ', IgnoredKeys.Of(experiment.Cases, backend).Select(line => line.Split('\'')[1])));
    }

    [Theory]
    [InlineData(0, "outputBytes: 9", "", "is ignored: no job reads")]
    [InlineData(0, "", "", "exact run time")]
    [InlineData(0, "retries: 0", "{at: 0s, kind: failing-jobs, share: 100%}", "(and 2 more): 2 of 2 jobs failed")]
    [InlineData(0, "rate: 1", "{at: 500ms, kind: kill-broker, for: 5s}", "s late")]
    [InlineData(ExitCode.DeadlinePassed, "", "{at: 500ms, kind: kill-broker}", "never recovered")]
    [InlineData(ExitCode.DeadlinePassed, "duration: 1m", "", "may be much too low")]
    [InlineData(0, "", "{at: 9s, kind: kill-broker, for: 1s}", "after the last job had ended")]
    public async Task A_warning_is_in_the_terminal_and_in_the_report(int code, string keys, string fault, string text)
    {
        await _lab.RunAsync(code, $"agents: 1\nworkload: {{jobs: 2, {keys}}}\ntimeout: 20s\nfaults: [{fault}]");
        Assert.Contains(text, _lab.Last.Output);
        Assert.Contains(text, _lab.Read("out/report.html"));
    }

    [Theory]
    [InlineData(24, "round-robin", 50, "")]
    [InlineData(25, "round-robin", 50, "sample of bidders")]
    [InlineData(25, "swarm", 9, "")]
    [InlineData(2, "heft", 10, "bid window of 20 ms")]
    [InlineData(2, "random", 250, "bid window of 420 ms")]
    public async Task A_policy_that_misses_bids_gets_a_warning(int agents, string policy, int millis, string text)
    {
        string experiment = $$"""
            sites: {names: [a, b], latency: {{millis}}ms}
            agents: {{agents}}
            workload: {estimateError: 1x}
            policy: {{policy}}
            """;
        await _lab.RunAsync(0, experiment, "--check");
        Assert.Contains(text, _lab.Last.Output);
        Assert.Equal(text.Length > 0, _lab.Last.Output.Contains(" bid"));
    }

    [Fact]
    public async Task A_report_counts_timeouts_in_one_line_and_claims_no_fault_that_it_lacks()
    {
        await _lab.RunAsync(ExitCode.DeadlinePassed, "agents: 1\nworkload: {jobs: 1, duration: 1m}\ntimeout: 5s");
        Assert.Contains("3 of 3 runs reached the timeout", _lab.Read("out/report.html"));
        Assert.DoesNotContain("took effect", _lab.Last.Output);
    }

    public void Dispose() => _lab.Dispose();
}
