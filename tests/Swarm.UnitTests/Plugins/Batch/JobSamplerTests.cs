using System.Diagnostics;
using Swarm.Model;
using Swarm.Plugins.Batch;
using Xunit;

namespace Swarm.UnitTests.Plugins.Batch;

/// <summary>A job reports the memory of all its processes, or none.</summary>
public sealed class JobSamplerTests
{
    [Theory]
    [InlineData("sh", "job", "1", 60, 119)]
    [InlineData("bash", "job", "1", 60, 119)]
    [InlineData("sh", "srun", "1", 0, 0)]
    [InlineData("sh", "job", "2", 0, 0)]
    public async Task Three_processes_of_20_MiB_add_up_unless_work_runs_elsewhere(
        string shell, string name, string nodes, long leastMib, long mostMib)
    {
        // tail holds its input until the reader of its output exits.
        string program = $$"""
            printf {{name}} >/proc/$$/comm
            hold() { head -c 20M /dev/zero | tail -c 20M 2>/dev/null | { head -c 1 >/dev/null; "$@"; }; }
            measure() { swarm_sample; swarm_sample; swarm_report; echo 0; } 2>/dev/null
            hold hold hold measure
            """;
        ActivitySpec job = new()
        {
            Name = "job",
            Plugin = "slurm",
            Options = new Dictionary<string, string> { ["nodes"] = nodes },
        };
        ProcessStartInfo start = new(shell, ["-c", JobSampler.ScriptOf(job) + program])
        {
            RedirectStandardOutput = true,
        };

        using Process script = Process.Start(start)!;
        string record = await script.StandardOutput.ReadToEndAsync().WaitAsync(TimeSpan.FromMinutes(2));

        Assert.InRange(JobExitRecord.Read(record)!.Usage.PeakMemoryBytes >> 20, leastMib, mostMib);
    }
}
