using System.Diagnostics;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Cgroups;
using Swarm.Agent.Execution.Isolation;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Execution;

/// <summary>An output that a background process writes is complete, or its attempt fails.</summary>
public sealed class BackgroundWriterTests : IAsyncLifetime
{
    // It begins to write only after the shell has exited and closed the pipe.
    private const string Late = "{ cat; sleep 0.2; echo 2; }";

    private readonly TestNet _net = TestNet.Create();
    private readonly TestSite _site;

    public BackgroundWriterTests() => _site = _net.Add("alpha");

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [Theory]
    [InlineData($"echo 1 > >({Late} | sort | cat > d/out)")]
    [InlineData("exec > d/out; echo 1; { sleep 0.2; echo 2; } &")]
    [InlineData("exec > d/out; echo 1; setsid sh -c 'sleep 0.2; echo 2' &")]
    [InlineData($"sleep 300 & echo 1 > >({Late} > d/out)")]
    [InlineData($"exec > d/out; echo 1; {ElusiveWriters.ForksForSeconds}")]
    public Task A_writer_is_waited_for(string line) => AssertWholeAsync(Bash(line));

    [Theory]
    [InlineData(ElusiveWriters.Execs)]
    [InlineData(ElusiveWriters.Forks)]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task So_is_a_writer_that_keeps_changing_its_program_or_its_process(string writer)
    {
        for (int round = 0; round < ElusiveWriters.Rounds; round++)
        {
            await AssertWholeAsync(Bash($"exec > d/out; echo 1; {writer}"));
        }
    }

    [RequiresTool("bwrap")]
    public async Task So_is_such_a_writer_in_an_enclosure()
    {
        for (int round = 0; round < ElusiveWriters.Rounds; round++)
        {
            using TempFolder folder = new();

            Assert.Equal((0, ""), await RunEnclosedAsync(folder, $"exec > out; echo 1; {ElusiveWriters.Forks}", 60));
            Assert.Equal("1\n2\n", File.ReadAllText(folder.Below("out")));
        }
    }

    [Fact]
    [Trait("Tier", "Full")]
    public Task So_is_a_substituted_process_that_moves_its_file_into_place_late() =>
        AssertWholeAsync(Bash("echo 1 > >({ cat; sleep 3; echo 2; } > part; mv part d/out)"));

    [Fact]
    public Task So_is_the_writer_of_a_file_that_a_pattern_matches() => AssertWholeAsync(
        Bash($"echo 1 > >({Late} > d/out)") with { Outputs = [], OutputPatterns = [new OutputPattern("d/o*")] });

    [Fact]
    public Task So_is_the_writer_of_a_map_element() => AssertWholeAsync(Orders.Spec(
        "map", ["bash", "-c", "mkdir d; echo 1 > >( (cat; sleep 0.2; echo 2) > d/out)"], "d", ("count", "1")));

    [RequiresTool("bwrap")]
    public Task So_is_a_writer_in_a_sandbox() => AssertWholeAsync(Bash($"echo 1 > >({Late} > d/out)") with
    {
        Options = new Dictionary<string, string> { [CommonOptions.Sandbox] = "" },
    });

    [Fact]
    public Task A_process_that_writes_no_output_is_not_waited_for() =>
        AssertWholeAsync(Bash("seq 2 > d/out; sleep 300 < d/out > scratch &"));

    [Theory]
    [InlineData("touch d/0; (sleep 300; touch d/1) &", true)]
    [InlineData("touch d/0; (sleep 0.1; touch d/1) & wait", false)]
    [InlineData("sleep 300 & echo 1 > >(cat > d/0); kill %1", false)]
    public async Task A_process_that_is_killed_gives_a_warning(string line, bool isKilled)
    {
        string warning = Assert.IsType<ActivityOutcome.Succeeded>(await _site.Start(Orders.Single(Bash(line)))).Warning;

        Assert.Equal(isKilled, warning.Length > 0);
        Assert.Equal(isKilled, warning.Contains("was killed when the command ended", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_missing_output_names_the_killed_process()
    {
        ActivityOutcome.Failed failed = await _site.Fail(Orders.Single(Bash("rmdir d; (sleep 300; mkdir d) &")));

        Assert.Equal(ErrorCode.OutputMissing, failed.Code);
        Assert.Contains("End the script with 'wait'", failed.Message, StringComparison.Ordinal);
    }

    [RequiresTool("bwrap")]
    public async Task The_processes_of_a_sandbox_itself_give_no_warning()
    {
        foreach ((string line, bool isKilled) in new[] { ("true", false), ("sleep 300 &", true) })
        {
            ActivityOutcome outcome = await _site.Start(Orders.Single(Bash(line) with
            {
                Options = new Dictionary<string, string> { [CommonOptions.Sandbox] = "" },
            }));

            Assert.Equal(isKilled, Assert.IsType<ActivityOutcome.Succeeded>(outcome).Warning.Length > 0);
        }
    }

    [Fact]
    public async Task A_script_that_failed_does_not_wait_for_its_writers()
    {
        ActivityOutcome.Failed failed = await _site.Fail(Orders.Single(Bash("exec > d/out; sleep 300 & exit 3")));

        Assert.Equal("exit code 3", failed.Message);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_writer_that_does_not_end_fails_its_program(bool hasTimeLimit)
    {
        using TempFolder folder = new();
        using PidRegistry records = new(new AgentFolders(folder.Below("root")));
        records.Clear();
        using ProcessRunner runner = new(new ExecutionOptions(), records, TimeProvider.System);
        BackgroundWriters writers = new(folder.Below("run"), path => path.EndsWith("/out"), TimeProvider.System)
        {
            MinWait = hasTimeLimit ? TimeSpan.MaxValue : TimeSpan.Zero,
            Streams = () => [],
        };
        ProcessSpec process = new()
        {
            FileName = "/bin/sh",
            Arguments = ["-c", "exec > out; /bin/sleep 300 &"],
            WorkingDirectory = folder.Below("root"),
            Environment = new Dictionary<string, string>(),
            TimeLimit = hasTimeLimit ? TimeSpan.FromMilliseconds(200) : null,
        };

        ProcessResult result = await runner.RunAsync(process, Confinement.None, writers, CancellationToken.None);

        Assert.Equal(hasTimeLimit ? ProcessEnd.TimedOut : ProcessEnd.Exited, result.End);
        Assert.Equal(!hasTimeLimit, result.FailureMatch?.Contains("still had 'out' open for writing") == true);
    }

    [Theory]
    [InlineData("/bin/sleep 300", true)]
    [InlineData("while /bin/sleep 0.05; do echo 2; done", false)]
    public async Task A_daemon_that_only_inherited_the_standard_output_is_killed(string daemon, bool succeeds)
    {
        using TempFolder folder = new();
        using PidRegistry records = new(new AgentFolders(folder.Below("root")));
        records.Clear();
        using ProcessRunner runner = new(new ExecutionOptions(), records, TimeProvider.System);
        BackgroundWriters writers = new(folder.Below("run"), path => path.EndsWith("/out"), TimeProvider.System)
        {
            MinWait = TimeSpan.FromSeconds(2),
            Streams = () => [FileCalls.RealPath(folder.Below("root", "out"))!],
        };
        ProcessSpec process = new()
        {
            FileName = "/bin/sh",
            Arguments = ["-c", $"exec > out; echo 1; {daemon} &"],
            WorkingDirectory = folder.Below("root"),
            Environment = new Dictionary<string, string>(),
        };

        ProcessResult result = await runner.RunAsync(process, Confinement.None, writers, CancellationToken.None);

        Assert.Equal((ProcessEnd.Exited, succeeds), (result.End, result.FailureMatch is null));
    }

    [Theory]
    [InlineData("exec > out; sleep 300 &", 1)]
    [InlineData("while sleep 0.05; do echo 2; done &", 1)]
    [InlineData("sleep 300 &", 0)]
    [InlineData("exec > out; sleep 300 & exit 3", 3)]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task In_an_enclosure_only_a_writer_that_does_not_end_fails_its_program(string line, int exitCode)
    {
        Skips.For(RequiresToolAttribute.GetSkipReason("bwrap"));
        using TempFolder folder = new();

        (int actual, string errors) = await RunEnclosedAsync(folder, line, minWaitSeconds: 1);

        Assert.Equal((exitCode, exitCode == 0), (actual, Directory.Exists(folder.Below("killed"))));
        Assert.Equal(exitCode == 1, errors.Contains("end the script with 'wait'", StringComparison.Ordinal));
    }

    private static async Task<(int ExitCode, string Errors)> RunEnclosedAsync(
        TempFolder folder, string line, int minWaitSeconds)
    {
        ProcessStartInfo start = new(
            "bwrap",
            [
                "--unshare-all", "--die-with-parent", "--bind", "/", "/", "--dev", "/dev", "--proc", "/proc",
                "sh", "-c",
                EnclosedWriters.ScriptOf(["*/out"], "1", folder.Below("killed"), minWaitSeconds),
                "swarm",
                "sh", "-c", line,
            ])
        {
            WorkingDirectory = folder.Path,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };

        // --die-with-parent refers to the starting thread, which therefore has to outlive the enclosure.
        using Process enclosure = new() { StartInfo = start };
        Assert.True(await Task.Run(() => enclosure.Start() && enclosure.WaitForExit(TimeSpan.FromMinutes(2))));
        string errors = await enclosure.StandardError.ReadToEndAsync();
        await enclosure.WaitForExitAsync();
        return (enclosure.ExitCode, errors);
    }

    private static ActivitySpec Bash(string line) => Orders.Spec("shell", ["bash", "-c", $"mkdir d; {line}"], "d");

    private async Task AssertWholeAsync(ActivitySpec spec)
    {
        RunOrder order = Orders.Single(spec);
        await _site.Succeed(order);

        Assert.Equal("1\n2\n", _site.Read($"campaigns/{order.Activity.Campaign}/make/d/out"));
    }
}
