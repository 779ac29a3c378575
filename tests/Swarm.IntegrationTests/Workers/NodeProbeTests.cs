using Swarm.Agent.Workers.Node;
using Xunit;

namespace Swarm.IntegrationTests.Workers;

/// <summary>What a worker finds out in the jobs of other systems than Slurm, from stand-ins for their files.</summary>
public sealed class NodeProbeTests
{
    [Theory]
    [InlineData("Job Id: 7\n    resources_used.walltime = 00:50:00\n    Resource_List.walltime = 01:00:00\n", 10.0)]
    [InlineData("    Resource_List.walltime = 48:00:00\n", 2880.0)]
    [InlineData("    resources_used.walltime = 00:50:00\n", null)]
    [InlineData("", null)]
    public void The_time_that_a_PBS_job_has_used_is_not_left(string job, double? minutes) =>
        Assert.Equal(minutes, NodeProbe.ParsePbsTimeLeft(job)?.TotalMinutes);
}
