using Swarm.Agent.Execution.Executors;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.UnitTests.Execution;

public sealed class AttemptLimitsTests
{
    [Theory]
    [InlineData(3, "killed (limit 150 MiB)")]
    [InlineData(151, "killed (limit 150 MiB, peak 151 MiB)")]
    public void A_memory_kill_names_no_peak_that_contradicts_it(long peakMib, string message)
    {
        ActivitySpec job = new() { Name = "job", Plugin = "slurm", Resources = new Resources(1000, 150 << 20) };
        PluginOutcome killed = new(ErrorCode.OutOfMemory, "killed");

        Assert.Equal(message, AttemptLimits.Explain(job, killed, new ProgramUsage(0, peakMib << 20)));
    }
}
