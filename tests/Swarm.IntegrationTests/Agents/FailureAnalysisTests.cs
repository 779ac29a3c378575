using Swarm.Analysis.Client;
using Swarm.Analysis.Findings;
using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Sdk;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>Campaigns fail for real on one in-process swarm, and the analysis names each cause.</summary>
public sealed class FailureAnalysisTests(ITestOutputHelper output)
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(3);

    private SwarmClient _client = null!;
    private LiveAgent _alpha = null!;

    [RequiresTool("nats-server", "python3", "bash")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task Each_real_failure_gets_its_rule_and_evidence()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta", "gamma");
        using SwarmClient client = _client = SwarmClient.Connect((_alpha = swarm["alpha"]).Options.Socket);

        (string Rule, string Evidence, ActivitySpec Spec)[] cases = Cases(LoopbackPort.Reserve());
        Finding[] found = await Task.WhenAll(cases.Select(one => FailAsync(one.Spec)));
        Assert.All(cases.Zip(found), pair =>
        {
            Assert.Equal((pair.First.Rule, 2), (pair.Second.Rule, pair.Second.Blocked));
            Assert.Contains(pair.First.Evidence, pair.Second.Evidence, StringComparison.Ordinal);
        });

        await BadActivityIsToldFromBadAgentAsync();
        await StallsAndCancellationAreExplainedAsync();
        await LostAgentIsReportedWithItsCostAsync(swarm);
    }

    private static (string, string, ActivitySpec)[] Cases(int closedPort) =>
    [
        ("command-not-found", "no-such-tool", Sh("no-such-tool --version")),
        ("command-not-found", "is not on PATH", Sh("") with { Arguments = ["no-such-tool"] }),
        ("command-not-found", "no-such-tool: command not found", Bash("no-such-tool > a; cat b")),
        ("not-executable", "run.sh", Sh("echo 'echo hi' > run.sh; ./run.sh")),
        ("line-endings", "Windows line endings", Sh(@"printf '#!/bin/sh\r\necho\r\n' > r.sh; chmod +x r.sh; ./r.sh")),
        ("wrong-architecture", "Exec format error", Bash(@"printf '\177ELF\0\0\0\0' > x; chmod +x x; ./x")),
        ("syntax-error", "syntax error", Bash("if then")),
        ("usage-error", "--no-such-option", Sh("ls --no-such-option")),
        ("file-not-found", "reads.fq", Sh("cat reads.fq")),
        ("missing-module", "No module named 'no_such_module'", Python("import no_such_module")),
        ("missing-library", "libnosuch.so", Python("import ctypes; ctypes.CDLL('libnosuch.so')")),
        ("unhandled-exception", "ZeroDivisionError", Python("1 / 0")),
        ("out-of-memory", "MemoryError", Python("bytearray(1 << 60)")),
        ("too-many-open-files", "Too many open files",
            Sh("ulimit -n 20; python3 -c \"[open('/dev/null') for _ in range(30)]\"")),
        ("network", "Connection refused",
            Python($"import socket; socket.create_connection(('127.0.0.1', {closedPort}))")),
        ("crashed", "signal 11", Sh("ulimit -c 0; kill -SEGV $$")),
        ("killed", "signal 9", Sh("kill -KILL $$")),
        ("terminated", "signal 15", Sh("kill -TERM $$")),
        ("broken-pipe", "exit code 141", Bash("set -o pipefail; yes | head -n 1 > /dev/null")),
        ("exit-code", "[E::sam_parse1]",
            Sh("echo '[E::sam_parse1] SEQ is short' >&2; echo '[W::sam_read1_sam] Parse error' >&2; exit 1")),
        ("temporary-failure", "exit code 75", Sh("exit 75")),
        ("exit-code", "sample has no reads", Sh("echo 'sample has no reads' >&2; exit 3")),
        ("exit-code", "ERROR: bad header", Sh("echo 'ERROR: bad header'; seq 50; echo done >&2; exit 1")),
        ("failure-pattern", "FATAL: no reads", Sh("echo FATAL: no reads") with { FailurePatterns = ["FATAL"] }),
        ("time-limit", "limit of 1 s", Sh("sleep 600") with { TimeLimit = TimeSpan.FromSeconds(1) }),
        ("missing-output", "result.csv", Orders.Sh("bad", "echo > results.csv", "result.csv")),
        ("rejected-output", "pipe", Orders.Sh("bad", "mkfifo pipe", "pipe")),
        ("missing-input", "absent.fq", Sh("true").Reads("alpha://absent.fq")),
    ];

    private static ActivitySpec Sh(string line) => Orders.Sh("bad", line);

    private static ActivitySpec Bash(string line) => Sh("") with { Arguments = ["bash", "-c", line] };

    private static ActivitySpec Python(string code) => Sh("") with { Arguments = ["python3", "-c", code] };

    private static ActivitySpec After(string name, string parent) => Orders.Sh(name, "true") with { After = [parent] };

    private async Task<Finding> FailAsync(ActivitySpec bad) =>
        Assert.Single(await RunAsync(bad, After("next", bad.Name), After("last", "next")), IsError);

    private static bool IsError(Finding finding) => finding.Severity == Severity.Error;

    private async Task BadActivityIsToldFromBadAgentAsync()
    {
        const string Line = "[ $SWARM_AGENT != beta ] || no-such-tool";
        Finding agent = Assert.Single(
            await RunAsync([.. Enumerable.Range(0, 12).Select(i => Orders.Sh($"work-{i}", Line) with
            {
                Placement = Placement.Parse(i % 2 == 0 ? "alpha" : "beta"),
            })]),
            IsError);
        Assert.Equal(("bad-agent", "beta", 6), (agent.Rule, agent.Agent, agent.Activities.Count));

        Finding activity = Assert.Single(
            await RunAsync(
                [.. Enumerable.Range(0, 6).Select(i => Orders.Sh($"work-{i}", i == 0 ? "exit 1" : "true") with
            {
                Placement = Placement.Parse("beta"),
            })]),
            IsError);
        Assert.Equal(("exit-code", FaultOrigin.Activity), (activity.Rule, activity.Origin));
    }

    private async Task StallsAndCancellationAreExplainedAsync()
    {
        CampaignGraph graph =
            Orders.Graph([], Sh("true") with { Resources = new Resources(Gpus: 4) }, After("next", "bad"));
        await _alpha.SubmitAsync(graph, allowUnplaceable: true);
        Finding stall = Assert.Single(await AnalyzeAsync(graph), IsError);
        Assert.Equal(("no-capable-agent", 1), (stall.Rule, stall.Blocked));
        Assert.Contains("4 GPUs", stall.Evidence, StringComparison.Ordinal);

        await _client.CancelActivitiesAsync(graph.Id.Text, ["bad"], "wrong request");
        Finding canceled = Assert.Single(await AnalyzeAsync(graph));
        Assert.Equal(("canceled", "wrong request", 1), (canceled.Rule, canceled.Evidence, canceled.Blocked));

        await _client.DrainAsync();
        graph = Orders.Graph([], Sh("true") with { Placement = Placement.Parse("alpha") });
        await _alpha.SubmitAsync(graph);
        Finding drained = Assert.Single(await AnalyzeAsync(graph), IsError);
        Assert.Contains("swarm agent drain alpha --resume", drained.NextSteps.Select(step => step.Command));
        await _client.DrainAsync(resume: true);
    }

    private async Task LostAgentIsReportedWithItsCostAsync(LiveSwarm swarm)
    {
        CampaignGraph graph = Orders.Graph(
            [], Sh("[ $SWARM_ATTEMPT != 1 ] || sleep 600") with { Placement = Placement.Parse("gamma") });
        await _alpha.SubmitAsync(graph);
        await WaitAsync(graph, trace => trace.Activities[0].State == ActivityState.Running);
        await swarm.CrashAsync("gamma");
        await swarm.AddAsync("gamma");
        CampaignTrace ended = await WaitAsync(graph, trace => trace.State.IsFinal());

        Finding lost = (await AnalyzeAsync(graph))[0];
        Assert.Equal((ActivityState.Completed, "agent-lost", "gamma"), (ended.State, lost.Rule, lost.Agent));
        Assert.Equal(CampaignStatistics.Of(ended).Total.BadputMicros, lost.BadputMicros);
        Assert.True(lost.BadputMicros > 0);
    }

    private async Task<IReadOnlyList<Finding>> RunAsync(params ActivitySpec[] activities)
    {
        CampaignGraph graph = Orders.Graph([], activities);
        await _alpha.SubmitAsync(graph);
        await foreach (CampaignEvent _ in _client.WatchAsync(graph.Id.Text, 0, Limit()))
        {
            // The watch ends with the campaign.
        }

        return await AnalyzeAsync(graph);
    }

    private static CancellationToken Limit() => new CancellationTokenSource(s_limit).Token;

    private async Task<CampaignTrace> WaitAsync(CampaignGraph graph, Func<CampaignTrace, bool> condition)
    {
        CampaignTrace trace = await _client.ReadTraceAsync(graph.Id.Text, Limit());
        await Until.HoldsAsync(
            async () => condition(trace = await _client.RefreshAsync(trace, CancellationToken.None)), s_limit,
            "its state");
        return trace;
    }

    private async Task<IReadOnlyList<Finding>> AnalyzeAsync(CampaignGraph graph)
    {
        CampaignTrace trace = await _client.ReadTraceAsync(graph.Id.Text, Limit());
        AnalysisContext context = await _client.ReadAnalysisContextAsync(trace, s_limit, CancellationToken.None);
        IReadOnlyList<Finding> findings = CampaignAnalyzer.Analyze(trace, context).Findings;
        foreach (Finding finding in findings)
        {
            output.WriteLine(
                $"[{finding.Rule}] {finding.Title} | {finding.Evidence} | {string.Join(' ', finding.Details)}");
        }

        return findings;
    }
}
