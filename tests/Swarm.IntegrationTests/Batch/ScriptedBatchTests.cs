using Swarm.Core.Messages;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Batch;

/// <summary>
/// LSF, PBS and Flux through <see cref="ScriptedBatch">scripted commands</see> that come first on PATH.
/// </summary>
[Trait("Tier", "Full")]
public sealed class ScriptedBatchTests : IAsyncLifetime
{
    private readonly TempFolder _tools = new();
    private readonly TestNet _net = TestNet.Create();

    public ValueTask InitializeAsync()
    {
        foreach ((string name, string script) in ScriptedBatch.Commands)
        {
            _tools.Write(name, script + "\n", executable: true);
        }

        _net.Variables["PATH"] = $"{_tools.Below("")}:{Environment.GetEnvironmentVariable("PATH")}";
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        await _net.DisposeAsync();
        _tools.Dispose();
    }

    [Fact]
    public async Task Pbs_lists_a_job_submitted_after_the_previous_listing()
    {
        IPilotHost pbs = (IPilotHost)_net.Add("alpha").Plugin("pbs");
        PilotOrder order = new(
            "n", _tools.Write("pilot", ""), new ActivitySpec { Name = "n", Plugin = "pbs", Arguments = ["n"] });
        await pbs.SubmitPilotAsync(order, _ => { }, default);
        Assert.Single((await pbs.PilotsAsync("n", default))!);
        await pbs.SubmitPilotAsync(order, _ => { }, default);

        Assert.Equal(["1.server", "2.server"], (await pbs.PilotsAsync("n", default))!.Select(job => job.Id));
    }

    [Fact]
    public async Task Pbs_without_history_reads_the_result_from_the_marker_files()
    {
        _tools.Write("no-history", "");

        ActivityOutcome.Failed failed = await _net.Add("alpha").Fail(Orders.Single(Job("pbs", "exit 7")));

        Assert.Equal((ErrorCode.ExitCode, "exit code 7"), (failed.Code, failed.Message));
    }

    [Fact]
    [Trait("Tier", "Full")]
    public async Task A_Bash_script_in_a_job_names_the_line_that_failed()
    {
        ActivitySpec script = Job("lsf", "") with
        {
            Arguments = ["set -euo pipefail; true\nfalse\ntrue"],
            Options = new Dictionary<string, string> { ["shell"] = "/bin/bash" },
        };

        Assert.Equal("exit code 1 in line 2", (await _net.Add("alpha").Fail(Orders.Single(script))).Message);
    }

    [Fact]
    public async Task A_job_waits_for_the_background_process_that_writes_its_output()
    {
        TestSite site = _net.Add("alpha");
        RunOrder order = Orders.Single(Job("lsf", "{ sleep 1.5; echo late; } > 'o[1]' &") with
        {
            Outputs = [DataRef.Parse("o[1]")],
        });

        await site.Succeed(order);

        Assert.Equal("late\n", site.Read($"campaigns/{order.Activity.Campaign}/job/o[1]"));
    }

    [Theory]
    [InlineData(ElusiveWriters.Execs, ElusiveWriters.Rounds)]
    [InlineData(ElusiveWriters.Forks, ElusiveWriters.Rounds)]
    [InlineData(ElusiveWriters.ForksForSeconds, 1)]
    [InlineData("env -i sh -c 'sleep 1.5; echo 2' &", 1)]
    public async Task A_job_waits_for_a_writer_that_keeps_changing_its_program_or_its_process(string writer, int rounds)
    {
        // It shortens the job's pauses, so that a writer outlasts many of them.
        _tools.Write("sleep", "#!/bin/sh\n[ $1 != 1 ] || set 0.1\nexec /bin/sleep $1\n", executable: true);
        TestSite site = _net.Add("alpha");
        for (int round = 0; round < rounds; round++)
        {
            RunOrder order = Orders.Single(Job("lsf", $"exec > o; echo 1; {writer}") with
            {
                Outputs = [DataRef.Parse("o")],
                Environment = new Dictionary<string, string> { ["PATH"] = _net.Variables["PATH"] },
            });

            await site.Succeed(order);

            Assert.Equal("1\n2\n", site.Read($"campaigns/{order.Activity.Campaign}/job/o"));
        }
    }

    [RequiresTool("perl")]
    public async Task A_job_does_not_wait_for_a_stranger_that_has_overwritten_its_environment()
    {
        // It looks like the reader of a closed pipe, and ends when the test removes the file.
        string flag = _tools.Write("flag", "");
        string stranger = $"env -i A=1 perl -e '$0 = \"x\" x 999; $| = 1; print 1; sleep 1 while -e \"{flag}\"'";
        RunOrder order = Orders.Single(
            Job("lsf", $"true | {stranger} > ready 9<&- & until [ -s ready ]; do sleep 0.01; done; touch o") with
            {
                Outputs = [DataRef.Parse("o")],
            });

        Assert.Equal("", Assert.IsType<ActivityOutcome.Succeeded>(await _net.Add("alpha").Start(order)).Warning);
    }

    [Fact]
    public async Task An_output_that_never_appears_is_missing_after_the_wait()
    {
        TestSite site = _net.Add("alpha", new() { OutputWait = TimeSpan.FromSeconds(1) });

        ActivityOutcome.Failed failed =
            await site.Fail(Orders.Single(Job("lsf", "true") with { OutputPatterns = [new OutputPattern("o*")] }));

        Assert.Equal(ErrorCode.OutputMissing, failed.Code);
    }

    [Theory]
    [InlineData("echo 1 > o", false)]
    [InlineData("bash -c 'echo 1 > >(cat > part; sleep 2.5; mv part o)'", false)]
    [InlineData("echo 1 > o; sleep 5 &", true)]
    public async Task A_job_waits_for_the_reader_of_a_closed_pipe_and_warns_of_other_processes(string line, bool warns)
    {
        RunOrder order = Orders.Single(Job("lsf", line) with
        {
            Outputs = [],
            OutputPatterns = [new OutputPattern("o*")],
        });

        ActivityOutcome.Succeeded ended =
            Assert.IsType<ActivityOutcome.Succeeded>(await _net.Add("alpha").Start(order));

        Assert.Equal((2, warns), (Assert.Single(ended.Outputs.Files!).SizeBytes, ended.Warning.Length > 0));
    }

    [Theory]
    [InlineData("true; done", true)]
    [InlineData("true; done > o", false)]
    [InlineData("echo 2; done", false)]
    public async Task Only_an_idle_daemon_may_keep_the_standard_output_of_a_job_open(string rest, bool succeeds)
    {
        // The job looks at every process of its node after each pause, so it gets a node without those of other tests.
        Skips.For(RequiresToolAttribute.GetSkipReason("bwrap"));
        const string Node = "bwrap --dev-bind / / --unshare-pid --as-pid-1 --proc /proc";
        string listing = _tools.Write("bjobs.sh", ScriptedBatch.Commands["bjobs"]);
        _tools.Write("bjobs", $"#!/bin/sh\nexec {Node} sh {listing} \"$@\"\n", executable: true);

        // It shortens the job's sixty pauses. The daemon ends with its node.
        _tools.Write("sleep", "#!/bin/sh\nexec /bin/sleep 0.01\n", executable: true);
        string daemon = $"while :; do /bin/sleep 0.1; {rest} &";
        RunOrder order = Orders.Single(Job("lsf", $"touch o; echo 1; {daemon}") with
        {
            Outputs = [DataRef.Parse("o"), DataRef.Parse("log")],
            StandardOutput = "log",
            Environment = new Dictionary<string, string> { ["PATH"] = _net.Variables["PATH"] },
        });

        ActivityOutcome outcome = await _net.Add("alpha").Start(order);

        Assert.Equal(succeeds, outcome is ActivityOutcome.Succeeded);
    }

    [Fact]
    public async Task A_job_that_Flux_cannot_place_is_refused()
    {
        ActivitySpec job = Orders.Spec("flux", ["true"], null, ("constraint", "unknown"));

        Assert.Equal(ErrorCode.PluginRefused, (await _net.Add("alpha").Fail(Orders.Single(job))).Code);
    }

    [Fact]
    public async Task A_job_saves_its_checkpoint_before_the_walltime_of_Flux()
    {
        string line = $"trap 'sleep 1 && echo 1 > state; exit 0' TERM; sleep 60 & : > {_tools.Below("due")}; wait";
        TestSite site = _net.Add("alpha");

        ActivityOutcome.Failed failed =
            await site.Fail(Orders.Single(Job("flux", line) with { Checkpoint = new CheckpointPolicy(["state"]) }));

        Assert.Equal(ErrorCode.TimedOut, failed.Code);
        Assert.NotNull(site.Seen.OfType<AgentInput.RunEnded>().Single().Result.Checkpoint);
        Assert.Contains("; its checkpoint was saved, and with .Retry(n) it would continue from there", failed.Message);
    }

    [Fact]
    public async Task A_job_that_failed_without_an_exit_code_is_lost()
    {
        const string KillScript = """
            p=$PPID; until grep -q 'job0/scrip[t]' /proc/$p/cmdline; do p=$(cut -d' ' -f4 /proc/$p/stat); done
            kill -9 $p
            """;

        ActivityOutcome.Failed failed = await _net.Add("alpha").Fail(Orders.Single(Job("lsf", KillScript)));

        Assert.Equal(ErrorCode.JobLost, failed.Code);
    }

    [Theory]
    [InlineData("lsf")]
    [InlineData("pbs")]
    [InlineData("flux")]
    [Trait("Tier", "Full")]
    public async Task Elements_share_one_submission_and_a_retry_runs_only_the_failed_one(string plugin)
    {
        TestSite site = _net.Add("alpha");
        string line = $"echo $SWARM_ELEMENT >> {_tools.Below("ran")}; [ $SWARM_ELEMENT.$SWARM_ATTEMPT != 3.1 ]";
        RunOrder order = Orders.Single(
            Job(plugin, line) with { Options = new Dictionary<string, string> { ["elements"] = "5" } });

        Assert.Equal("1 of 5 elements failed: 3 (exit code 1)", (await site.Fail(order)).Message);
        await site.Succeed(order with { Attempt = new Attempt(2) });

        Assert.Equal(["0", "1", "2", "3", "3", "4"], File.ReadAllLines(_tools.Below("ran")).Order());
        Assert.Equal(2, CountOf("submissions"));
    }

    [Theory]
    [InlineData("lsf")]
    [InlineData("pbs")]
    [InlineData("flux")]
    public async Task Jobs_report_their_programs_results_and_are_polled_together(string plugin)
    {
        // Listings block until all jobs are submitted; otherwise their count would depend on disk speed.
        _tools.Write("awaited", "10");
        TestSite site = _net.Add("alpha");
        ActivitySpec good = Job(plugin, "echo 1 > x") with { Outputs = [DataRef.Parse("x")] };
        ActivitySpec bad = Job(plugin, "echo oh >&2; exit 7");
        Task<OutputManifest>[] made = [.. Enumerable.Range(0, 9).Select(_ => site.Succeed(Orders.Single(good)))];
        ActivityOutcome.Failed failed = await site.Fail(Orders.Single(bad));

        Assert.Equal((ErrorCode.ExitCode, "exit code 7; stderr ends:\noh"), (failed.Code, failed.Message));
        Assert.All(await Task.WhenAll(made), manifest => Assert.Equal(1, manifest.Count));
        Assert.Equal(10, CountOf("submissions"));
        Assert.InRange(CountOf("listings"), 2, 9);
        Assert.Contains(
            site.Seen.OfType<AgentInput.RunAdvanced>(),
            seen => seen.Report is { State: ActivityState.StagingIn, Note.Length: > 0 });
    }

    private static ActivitySpec Job(string plugin, string line) =>
        new() { Name = "job", Plugin = plugin, Arguments = ["sh", "-c", line] };

    private int CountOf(string file) => File.ReadAllLines(_tools.Below(file)).Length;
}
