using System.Diagnostics;
using Swarm.Agent.Workers.Node;
using Swarm.IntegrationTests.Execution;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Workers;

/// <summary>A step on a worker in a Slurm job starts no tasks beyond its share.</summary>
public sealed class LauncherGuardTests
{
    [Theory]
    [InlineData("srun -n 2 solver")]
    [InlineData("srun solver >/dev/null 2>&1 & wait")]
    [InlineData("PATH= ./srun solver || true")]
    [InlineData("srun solver; exec sleep infinity")]
    public async Task Srun_fails_the_step_whatever_its_script_does_with_the_exit_code(string line)
    {
        SwarmException refusal = await Assert.ThrowsAsync<SwarmException>(() => RunAsync(line));

        Assert.Equal((ErrorCode.CannotStart, LauncherGuard.Remedy), (refusal.Code, refusal.Message));
    }

    [Theory]
    [InlineData("SLURM_JOB_ID=8 srun --ntasks=2 solver", "--ntasks=2 solver\n")]
    [InlineData("cat $HYDRA_HOST_FILE; echo $OMPI_MCA_orte_set_default_slots", "localhost:3\n3\n")]
    public async Task Other_launches_go_on(string line, string output) => Assert.Equal(output, await RunAsync(line));

    [Fact]
    public void An_isolated_program_gets_its_slots_in_a_folder_that_it_sees()
    {
        using TempFolder folder = new();
        string shown = Directory.CreateDirectory(folder.Below("workspace")).FullName;
        ProcessSpec step = new()
        {
            FileName = "mpirun",
            WorkingDirectory = shown,
            Environment = new Dictionary<string, string>(),
        };

        IReadOnlyDictionary<string, string> variables = LauncherGuard.ForIsolated(step, 3, shown).Environment;

        Assert.Equal(shown, Path.GetDirectoryName(variables["HYDRA_HOST_FILE"]));
        Assert.Equal("localhost:3\n", File.ReadAllText(variables["HYDRA_HOST_FILE"]));
        Assert.Equal(shown, Path.GetDirectoryName(variables["HYDRA_LAUNCHER_EXEC"]));
        Assert.Equal("3", variables["OMPI_MCA_orte_set_default_slots"]);
    }

    [Fact]
    public void A_worker_outside_a_job_has_no_guard() =>
        Assert.Null(LauncherGuard.Of("/", _ => null, TimeProvider.System));

    private static async Task<string> RunAsync(string line)
    {
        using TempFolder folder = new();
        string site = Directory.CreateDirectory(folder.Below("site")).FullName;
        File.WriteAllText(Path.Combine(site, "srun"), "#!/bin/sh\n\"$SLURM_PROLOG\"\necho \"$@\"\n");
        File.SetUnixFileMode(Path.Combine(site, "srun"), UnixFileMode.UserRead | UnixFileMode.UserExecute);
        ProcessSpec step = new()
        {
            FileName = "/bin/sh",
            Arguments = ["-c", line],
            WorkingDirectory = site,
            Environment = new Dictionary<string, string> { ["PATH"] = $"{site}:/usr/bin:/bin" },
        };
        LauncherGuard guard = LauncherGuard.Of(folder.Below("worker"), _ => "7", TimeProvider.System)!;
        return (await guard.RunAsync(step, 3, StartAsync, CancellationToken.None)).OutputTail;
    }

    private static async ValueTask<ProcessResult> StartAsync(ProcessSpec step, CancellationToken cancellationToken)
    {
        ProcessStartInfo start = new(step.FileName, step.Arguments)
        {
            WorkingDirectory = step.WorkingDirectory,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach ((string name, string value) in step.Environment)
        {
            start.Environment[name] = value;
        }

        using Process process = Process.Start(start)!;
        await using CancellationTokenRegistration kill = cancellationToken.Register(process.Kill);
        string output = await process.StandardOutput.ReadToEndAsync(CancellationToken.None);
        await process.WaitForExitAsync(CancellationToken.None);
        cancellationToken.ThrowIfCancellationRequested();
        return new ProcessResult(ProcessEnd.Exited, process.ExitCode, output, "");
    }
}
