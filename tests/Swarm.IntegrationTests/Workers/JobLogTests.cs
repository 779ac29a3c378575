using System.Diagnostics;
using Swarm.Agent.Platform;
using Swarm.Agent.Workers.Allocations;
using Swarm.Agent.Workers.Pool;
using Swarm.IntegrationTests.Execution;
using Xunit;

namespace Swarm.IntegrationTests.Workers;

/// <summary>An allocation's script writes its own log, in which the agent finds a kill for memory.</summary>
public sealed class JobLogTests
{
    [Theory]
    [InlineData("slurmstepd: error: Detected 1 oom_kill event in StepId=7.batch", true)]
    [InlineData("slurmstepd: error: *** JOB 7 ON n1 CANCELLED DUE TO TIME LIMIT ***", false)]
    public async Task The_end_of_a_long_log_shows_why_the_job_ended(string line, bool isMemoryKill)
    {
        using TempFolder folder = new();
        AgentFolders folders = new(folder.Below("it's here"));
        string script = Path.Combine(Directory.CreateDirectory(folders.Workers).FullName, "one.sh");
        BatchOrders.WriteScript(script, $"#!/bin/sh\n#PBS -V\nseq 5000\necho '{line}' >&2\n");
        Assert.False(JobLog.ShowsMemoryKill(folders, "one"));

        using Process job = Process.Start("/bin/sh", [script]);
        await job.WaitForExitAsync();

        Assert.StartsWith("#!/bin/sh\n#PBS -V\n", File.ReadAllText(script), StringComparison.Ordinal);
        Assert.Equal(["5000", line], File.ReadLines(Path.ChangeExtension(script, ".log")).TakeLast(2));
        Assert.Equal(isMemoryKill, JobLog.ShowsMemoryKill(folders, "one"));
    }
}
