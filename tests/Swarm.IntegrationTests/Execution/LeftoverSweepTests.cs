using System.Diagnostics;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Execution.Attempts;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.IntegrationTests.Broker;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Execution;

public sealed class LeftoverSweepTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly AgentFolders _folders;

    public LeftoverSweepTests() => _folders = new AgentFolders(_folder.Below("root"));

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_process_group_left_by_a_previous_agent_process_is_killed()
    {
        ProcessStartInfo start =
            new("setsid", ["sh", "-c", "sleep 300 & echo ready; wait"]) { RedirectStandardOutput = true };
        using Process leader = HostProgram.Start(start);
        Assert.Equal("ready", await leader.StandardOutput.ReadLineAsync());
        using (PidRegistry earlier = new(_folders))
        {
            earlier.Set(earlier.Reserve(), leader.Id);
        }

        using PidRegistry records = new(_folders);
        int ended = await Sweep(records);

        Assert.Equal(1, ended);
        await leader.WaitForExitAsync();
        Assert.Equal(128 + 9, leader.ExitCode);
        Assert.Empty(records.ReadLeftovers());
    }

    [Fact]
    public async Task An_unrelated_process_with_a_reused_pid_is_not_killed()
    {
        using Process unrelated = HostProgram.Start(new ProcessStartInfo("setsid", ["sleep", "300"]));
        using (PidRegistry earlier = new(_folders))
        {
            earlier.Set(earlier.Reserve(), unrelated.Id);
        }

        string file = _folders.RunRecords;
        byte[] record = await File.ReadAllBytesAsync(file);
        record[8]++;
        await File.WriteAllBytesAsync(file, record);

        using PidRegistry records = new(_folders);
        int ended = await Sweep(records);

        Assert.Equal(0, ended);
        Assert.False(unrelated.HasExited);
        unrelated.Kill();
    }

    [Fact]
    public async Task A_process_that_left_its_group_is_found_by_its_environment()
    {
        // A process counts as started slightly before the kernel exposes its environment.
        ProcessStartInfo start =
            new("sh", ["-c", "echo ready; read x"]) { RedirectStandardInput = true, RedirectStandardOutput = true };
        start.Environment["SWARM_WORKINGDIR"] = Path.Combine(_folders.Runs, "campaign", "0.1", "view");
        using Process stray = Process.Start(start)!;
        Assert.Equal("ready", await stray.StandardOutput.ReadLineAsync());

        using PidRegistry records = new(_folders);
        int ended = await Sweep(records);

        Assert.Equal(1, ended);
        await stray.WaitForExitAsync();
        Assert.Equal(128 + 9, stray.ExitCode);
    }

    [Fact]
    public async Task A_process_that_keeps_changing_its_program_is_found()
    {
        const string Again = "[ $1 = 0 ] || exec sh -c \"$0\" \"$0\" $(($1 - 1))";
        using PidRegistry records = new(_folders);
        for (int round = 0; round < 20; round++)
        {
            ProcessStartInfo start =
                new("sh", ["-c", $"echo ready; {Again}", Again, "20000"]) { RedirectStandardOutput = true };
            start.Environment["SWARM_WORKINGDIR"] = Path.Combine(_folders.Runs, "campaign", "0.1", "view");
            using Process stray = Process.Start(start)!;
            Assert.Equal("ready", await stray.StandardOutput.ReadLineAsync());

            Assert.Equal(1, await Sweep(records));

            await stray.WaitForExitAsync();
            Assert.Equal(128 + 9, stray.ExitCode);
        }
    }

    [Fact]
    public async Task Processes_of_a_job_that_outlives_its_agent_are_not_killed()
    {
        const int Sweeps = 20;
        using PidRegistry records = new(_folders);
        await using ChildProgram job = ChildProgram.Start(
            ["sh", "-c", "echo begun; while sleep 0.02; do :; done"],
            [new("SWARM_WORKINGDIR", Path.Combine(_folders.Runs, "campaign", "0.1")), new("SWARM_JOB", "job")]);
        await Until.HoldsAsync(() => job.Output.Count > 0, TimeSpan.FromSeconds(30), "the job runs");

        for (int turn = 0; turn < Sweeps; turn++)
        {
            Assert.Equal(0, await Sweep(records));
        }

        Assert.False(job.HasExited);
    }

    private ValueTask<int> Sweep(PidRegistry records) =>
        new LeftoverSweep(_folders, records, TimeProvider.System, NullLogger.Instance).RunAsync(CancellationToken.None);

    [Fact]
    public void Two_agent_processes_cannot_share_a_root()
    {
        using PidRegistry first = new(_folders);

        SwarmException refused = Assert.Throws<SwarmException>(() => new PidRegistry(_folders));
        Assert.Contains("fabric.root", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Slots_are_used_again()
    {
        using PidRegistry records = new(_folders);
        records.Clear();
        for (int i = 0; i < 1000; i++)
        {
            int slot = records.Reserve();
            records.Set(slot, Environment.ProcessId);
            records.Free(slot);
        }

        Assert.Equal(4096, new FileInfo(_folders.RunRecords).Length);
        Assert.Empty(records.ReadLeftovers());
    }
}
