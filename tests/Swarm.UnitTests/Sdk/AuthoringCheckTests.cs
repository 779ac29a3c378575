using System.Diagnostics;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Xunit;

namespace Swarm.UnitTests.Sdk;

/// <summary>Mistakes that would give a wrong result or a late failure are found before dispatch.</summary>
public sealed class AuthoringCheckTests
{
    private readonly Campaign _campaign = new("c");

    [Theory]
    [InlineData("false | wc -l", 1)]
    [InlineData("no-such-aligner\necho finished", 127)]
    [InlineData("echo $SWARM_TEST_UNSET", 1)]
    [InlineData("#!/bin/bash\r\nif true; then\r\n  echo a | cat\r\nfi\r\n", 0)]
    public async Task A_bash_activity_fails_when_any_command_does(string script, int exitCode)
    {
        _campaign.Step("a").Bash(script);
        FrozenCampaign frozen = await FreezeAsync();
        ActivitySpec spec = frozen.Graph.Activities[0];

        using Process bash = Process.Start(new ProcessStartInfo(spec.Options["shell"], ["-c", spec.Arguments[0]])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        await bash.WaitForExitAsync();

        Assert.Equal(exitCode, bash.ExitCode);
        Assert.Empty(frozen.Warnings);
    }

    [Theory]
    [InlineData("zcat a.gz | wc -l > n.txt", true)]
    [InlineData("align > n.txt\necho finished", true)]
    [InlineData("cd work; run", true)]
    [InlineData("set -e; a | b", true)]
    [InlineData("set -o pipefail; a | b; c", true)]
    [InlineData("for f in *.fq; do align $f; done", true)]
    [InlineData("n=$(count); echo $n", true)]
    [InlineData("align > n.txt\n", false)]
    [InlineData("a &&\n b \\\n --flag", false)]
    [InlineData("a || exit 1; b", false)]
    [InlineData("N=3; echo start; run $N # then; more | less", false)]
    [InlineData("awk '{ a; b | c }' \"x|y;z\" $((1 | 2))", false)]
    [InlineData("if test -f a; then b; else c; fi", false)]
    [InlineData("python3 <<'END'\na | b\nc\nEND", false)]
    [InlineData("set -eo pipefail\na | b\nc", false)]
    public void Scripts_that_hide_a_failure_are_recognized(string script, bool hides) =>
        Assert.Equal(hides, UncheckedScripts.HidesFailures(script));

    [Fact]
    public async Task There_is_one_warning_for_all_such_scripts_and_they_keep_their_meaning()
    {
        _campaign.Step("pipe").Plugin("shell", "a | b").With("shell", "/bin/bash");
        _campaign.Step("argv").Run("sh", "-c", "a; b");
        _campaign.Step("python").Plugin("shell", "a; b").With("shell", "/usr/bin/python3");

        FrozenCampaign frozen = await FreezeAsync();

        Assert.StartsWith("in 'pipe', 'argv', a failing", Assert.Single(frozen.Warnings), StringComparison.Ordinal);
        Assert.Equal(["a | b"], frozen.Graph.Activities[0].Arguments);
    }

    [Theory]
    [InlineData("slurm", "mpirun ./solver", "qos", "high", true)]
    [InlineData("slurm", "(/opt/bin/mpiexec.mpich -n 4 ./solver)", "nodes", "1", true)]
    [InlineData("slurm", "./solver", "launcher", "mpirun", true)]
    [InlineData("slurm", "mpirun ./solver", "tasks-per-node", "1", false)]
    [InlineData("slurm", "mpirun ./solver", "flags", "--ntasks=4", false)]
    [InlineData("slurm", "echo 'no mpirun here' # mpirun x", "qos", "high", false)]
    [InlineData("shell", "mpirun ./solver", "sandbox", "yes", false)]
    public async Task Mpirun_in_a_job_of_one_task_with_several_cores_gets_a_warning(
        string plugin, string script, string option, string value, bool warns)
    {
        _campaign.Step("a").Bash(script).By(plugin).Needs(cores: 4).With(option, value);

        FrozenCampaign frozen = await FreezeAsync();

        Assert.Equal(warns, frozen.Warnings.Any(text => text.Contains("tasks-per-node", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("result.txt", "reslt.txt", "did you mean 'result.txt'?")]
    [InlineData("result.txt", "other.csv", "it declares result.txt")]
    [InlineData("out/result.txt", "out/result.txt", "did you mean 'result.txt'?")]
    [InlineData("images", "imgaes/a.png", "did you mean 'images'?")]
    [InlineData("images", "Images", "did you mean 'images'?")]
    [InlineData("images", "images/a.png", null)]
    [InlineData("images", "a.png", null)]
    [InlineData("plots", "plot1", null)]
    [InlineData("obs.ms", "TABLE", null)]
    public async Task A_misspelt_output_is_refused(string declared, string read, string? remedy)
    {
        Swarm.Sdk.Activity producer = _campaign.Step("make").Run("true").Writes(declared);
        _campaign.Step("use").Run("true").Reads(producer.Output[read]);

        Exception? refusal = await Record.ExceptionAsync(FreezeAsync);

        Assert.Equal(remedy is null, refusal is null);
        Assert.Contains(remedy ?? "", refusal?.Message ?? "", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("4G", 4L << 30)]
    [InlineData("500M", 500L << 20)]
    [InlineData("1.5g", 3L << 29)]
    [InlineData("2Gi", 2L << 30)]
    [InlineData("500 MB", 500_000_000)]
    public async Task Memory_can_be_written_as_batch_systems_write_it(string memory, long bytes)
    {
        _campaign.Noop("a").Needs(memory: memory);

        Assert.Equal(bytes, (await FreezeAsync()).Graph.Activities[0].Resources.MemoryBytes);
    }

    [Fact]
    public async Task Blank_lines_are_not_elements()
    {
        _campaign.Step("m").Run("echo", "{a}", "{b}").By("map").ForEach("a b", ["1 2", "", " ", "3 4", ""]);

        Assert.Equal("a\tb\n1\t2\n3\t4", (await FreezeAsync()).Graph.Activities[0].Options["each"]);
    }

    [Fact]
    public async Task All_mistakes_in_grids_and_controls_are_reported_together()
    {
        _campaign.Priority = 5000;
        _campaign.Step("empty").Run("echo", "{a}").By("map").ForEach("a", Array.Empty<int>()).ForEach("b", [1]);
        _campaign.Step("short").Run("echo", "{a}").By("map").ForEach("a b", ["1 2", "3"]);
        _campaign.Step("none").Run("echo").By("map").ForEach(0);
        _campaign.Noop("limit").Limit("downloads", 0);
        _campaign.Noop("memory").Retry(1, memoryFactor: 2);
        _campaign.Noop("time").Retry(1, timeFactor: 0.5);
        _campaign.Noop("checkpoint").Checkpoint("../state");
        _campaign.Noop("pattern").FailsOn("(unclosed");
        _campaign.Noop("glob").WritesMatching("/tmp/*");
        _campaign.Step("stream").Run("sort").Stdin("a://in.txt").Stdout("in.txt");

        CampaignInvalidException refusal = await Assert.ThrowsAsync<CampaignInvalidException>(FreezeAsync);

        Assert.Equal(
            _campaign.Activities.Select(activity => activity.Name).Append(null).Order(),
            refusal.Problems.Select(problem => problem.Activity).Order());
    }

    [Fact]
    public async Task Every_control_survives_encoding()
    {
        _campaign.Priority = -3;
        _campaign.Step("a").Run("sort").Stdin("a://in.txt".ReadOnly()).Stdout("./out.txt").Stderr("out.txt")
            .MayWrite("hits").WritesMatching("part_*", optional: true).FailsOn("^ERROR")
            .Needs(memory: "1G").Within(TimeSpan.FromHours(1)).Priority(7).Limit("downloads", 5)
            .Retry(2, memoryFactor: 1.5, timeFactor: 2, backoff: TimeSpan.FromSeconds(3))
            .Checkpoint("state/").CheckpointEvery(TimeSpan.FromMinutes(1), grace: TimeSpan.FromSeconds(9));

        CampaignGraph graph = CampaignCodec.Decode((await FreezeAsync()).Bytes);

        ActivitySpec spec = graph.Activities[0];
        Assert.Equal((-3, 7), (graph.Settings.Priority, spec.Priority));
        Assert.Equal(("in.txt", "out.txt", "out.txt"), (spec.StandardInput, spec.StandardOutput, spec.StandardError));
        Assert.True(Assert.Single(spec.Inputs).IsReadOnly);
        Assert.Equal(["hits", "out.txt"], spec.Outputs.Select(output => output.ToString()));
        Assert.Equal([spec.Outputs[0]], spec.OptionalOutputs);
        Assert.Equal([new OutputPattern("part_*", IsOptional: true)], spec.OutputPatterns);
        Assert.Equal(["^ERROR"], spec.FailurePatterns);
        Assert.Equal([new ConcurrencyLimit("downloads", 5)], spec.Limits);
        Assert.Equal(new RetryPolicy(150, 200, TimeSpan.FromSeconds(3)), spec.RetryPolicy);
        Assert.Equal(["state"], spec.Checkpoint!.Paths);
        Assert.Equal(
            (TimeSpan.FromMinutes(1), TimeSpan.FromSeconds(9)), (spec.Checkpoint.Interval, spec.Checkpoint.Grace));
    }

    private Task<FrozenCampaign> FreezeAsync() => _campaign.FreezeAsync(CancellationToken.None);
}
